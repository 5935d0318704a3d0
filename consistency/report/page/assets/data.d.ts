// What data.go, steps.go, lags.go and overview.go pack into a page; the fields are explained there.

/** From and to. The end of what has none is Infinity. */
type Span = [number, number];

interface Op {
  id: string; index?: string; file?: string; line?: number; doneLine?: number;
  process: string; node: string; key: string;
  label?: string; text: string; outcome: "ok" | "failed" | "pending"; error?: string; hints?: string[];
  time: Span; order: Span;
  behind?: number; late?: number; skipped?: number; violates?: boolean;
  place?: number; point?: { time?: number; order?: number };
}
interface CoreOp extends Op { at: number; culprit: boolean; citation: string; steps?: string[] }
interface Edge {
  from: number; to: number; source: string; why: string; short?: string; closes?: boolean;
  kind?: string; key?: string; fromStep?: number; toStep?: number; supports?: boolean;
}
interface OpEdge { from: number; to: number; source: string; why?: string }
interface Fault { text: string; time: Span }
interface Step { at: number; text?: string; state: string; pending?: boolean; refused?: boolean }
interface Scene {
  key: string; timed: boolean; focus: number;
  core?: CoreOp[]; links?: Edge[]; faults?: Fault[]; bound?: Fault; overlap?: number[];
  order?: { title: string; skipped: number; total: number; steps: Step[] };
}
interface Kind { title: string; count: number; ticks: number[] }
interface Overview { time: Span; calls: number[][]; cells?: number[][]; violations?: number[]; stale?: number[]; kinds?: Kind[]; unchecked_from?: number }
interface LagPlot { inTime: boolean; key: number[][]; replica?: number[][]; bound?: number; label?: string; ofReplica?: boolean }
interface LagPlots { nodes: string[]; plots: LagPlot[]; fresh?: number[][][] }
interface Data { timed: boolean; split: boolean; total: number; ops: Op[]; edges?: OpEdge[]; faults?: Fault[]; scenes: Scene[]; run: Overview; lags?: LagPlots }

// What the scripts share.

/** All that a reader can change. It is kept in the URL's fragment. */
interface View {
  scene: number;
  by: "process" | "node" | "key";
  scale: "time" | "order";
  /** The middle and the length of the window, on that scale. */
  at: number; span: number;
  /** The selection, in Data.ops, and the current step, in the scene's order. */
  op: number; step: number;
}
type Scale = (t: number) => number;
type Attributes = Record<string, string | number>;
/** A bar in a drawing: its left and right ends, and the height of its middle. */
interface Bar { a: number; b: number; y: number }
