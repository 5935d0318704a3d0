// Small tools for all drawings. Recorded text enters the page through textContent only.

/** @param {string} id */
const $ = id => /** @type {HTMLElement} */ (document.getElementById(id));
/** @param {string} selector */
const all = selector => /** @type {HTMLElement[]} */ ([...document.querySelectorAll(selector)]);

/** @template {Element} E @param {Element} parent @param {E} e @param {Attributes} attributes @param {string} content */
function attach(parent, e, attributes, content) {
  for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, String(value));
  e.textContent = content;
  return parent.appendChild(e);
}
/** @param {Element} parent @param {string} name */
const html = (parent, name, content = "", style = "") => attach(parent, document.createElement(name), { class: style }, content);
/** @param {Element} parent @param {string} name @param {Attributes} attributes */
const svg = (parent, name, attributes = {}, content = "") =>
  attach(parent, document.createElementNS("http://www.w3.org/2000/svg", name), attributes, content);
/** @param {Element} s @param {number} x @param {number} y @param {string} content */
const label = (s, x, y, content, style = "soft") => svg(s, "text", { x, y, class: style }, content);
/** @param {Element} s @param {number} x @param {number} y @param {number} width @param {number} height @param {string} style */
const box = (s, x, y, width, height, style, rx = 0) => svg(s, "rect", { x, y, width, height, rx, class: style });
/** @param {Element} s @param {string} d */
const path = (s, d, style = "") => svg(s, "path", { d, class: style });

/** The width to draw for. A narrower element scales its drawing down. @param {Element} e */
const widthOf = e => Math.max(e.clientWidth, 260);

/** Replaces the drawing in an element. @param {Element} parent @param {number} w @param {number} h */
function drawing(parent, w, h) {
  parent.replaceChildren();
  return svg(parent, "svg", { viewBox: `0 0 ${w} ${h}`, "aria-hidden": "true" });
}

/** @param {Edge} e */
const edgeStyle = e => (e.kind ?? (["value", "session", "hint"].includes(e.source) ? e.source : "time")) + (e.closes ? " closes" : "") + (e.supports ? " supports" : "");

/**
 * Draws an edge along d, with its tip at x, y and turned clockwise from "right".
 * @param {Element} s @param {Edge} e @param {string} d @param {number} x @param {number} y @param {number} degrees
 */
function arrow(s, e, d, x, y, degrees) {
  const g = svg(s, "g", { class: "edge " + edgeStyle(e) });
  path(g, d);
  path(g, "M0 0l-8 -4.5v9z", "tip").setAttribute("transform", `translate(${x} ${y}) rotate(${degrees})`);
}

const pen = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
const typeface = getComputedStyle(document.documentElement).fontFamily;
/** @param {string} text */
function width(text, font = "13px") {
  pen.font = `${font} ${typeface}`;
  return pen.measureText(text).width;
}

/** Shortens text until it fits; a share of what stays is from its end. @param {string} text @param {number} room */
function fit(text, room, font = "13px", fromEnd = 1 / 3) {
  const full = width(text, font), letters = [...text];
  if (full <= room) return text;
  for (let n = Math.floor(letters.length * room / full); n >= 3; n--) {
    const tail = Math.floor(n * fromEnd), short = letters.slice(0, n - tail).join("") + "…" + letters.slice(letters.length - tail).join("");
    if (width(short, font) <= room) return short;
  }
  return "";
}

/**
 * Fits names that are shown together, so that different names get different labels. Names that would look alike lose
 * the end that they share, such as the domain of some hosts. If they still look alike, they are numbered.
 * @param {string[]} names @param {number} room
 */
function fitApart(names, room, font = "13px") {
  const labels = new Map(names.map(name => [name, fit(name, room, font)]));
  const lookAlike = () => {
    /** @type {Map<string, number>} */
    const uses = new Map();
    for (const text of labels.values()) uses.set(text, (uses.get(text) ?? 0) + 1);
    return [...labels].filter(([, text]) => uses.get(text) !== 1).map(([name]) => name);
  };
  const alike = lookAlike();
  const words = alike[0]?.split(/(?=[^\p{L}\p{N}])/u) ?? [];
  let sharedEnd = "";
  while (words.length > 1 && alike.every(name => name.endsWith(words[words.length - 1] + sharedEnd))) {
    sharedEnd = words.pop() + sharedEnd;
  }
  for (const name of sharedEnd ? alike : []) {
    labels.set(name, fit(name.slice(0, -sharedEnd.length), room - width("…", font), font, 2 / 3) + "…");
  }
  lookAlike().sort().forEach((name, i) => {
    const number = ` #${i + 1}`;
    labels.set(name, fit(name, room - width(number, font), font) + number);
  });
  return names.map(name => labels.get(name) ?? name);
}

/** @param {number} x @param {number} low @param {number} high */
const clamp = (x, low, high) => Math.max(low, Math.min(x, high));
/** The last instant that is known. @param {Span} s */
const end = s => s[1] < Infinity ? s[1] : s[0];
/** @template T @param {T[]} list @param {(x: T) => number} cost */
const least = (list, cost) => list.length ? list.reduce((a, b) => cost(b) < cost(a) ? b : a) : undefined;
/** @param {number} n */
const count = n => n.toLocaleString("en");
/** @param {string} name */
const processName = name => /^\d/.test(name) ? "p" + name : name;

/** @param {number} ns @returns {[number, string]} */
const unitOf = ns => ns >= 1e9 ? [1e9, "s"] : ns >= 1e6 ? [1e6, "ms"] : ns >= 1e3 ? [1e3, "us"] : [1, "ns"];
/** @param {number} ns */
function duration(ns) {
  const [unit, name] = unitOf(Math.abs(ns));
  return `${+(ns / unit).toFixed(ns < 10 * unit ? 1 : 0)} ${name}`;
}
/** A recorded time, exactly. @param {number} t */
function moment(t) {
  const [unit, name] = unitOf(data.run.time[1]);
  return data.timed ? `${+(t / unit).toFixed(9)} ${name}` : "event " + count(t);
}

/** Round times in a range, with their labels. @param {number} from @param {number} to @param {number} most */
function ticks(from, to, most) {
  const raw = Math.max(1, (to - from) / Math.max(most, 1)), ten = 10 ** Math.floor(Math.log10(raw));
  const step = ten * ([1, 2, 5].find(n => n * ten >= raw) ?? 10), [unit, name] = unitOf(to);
  const digits = Math.max(0, Math.ceil(Math.log10(unit / step) - 1e-9)), first = Math.ceil(Math.max(from, 0) / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, i) => (first + i) * step)
    .map(t => ({ t, text: data.timed ? `${(t / unit).toFixed(digits)} ${name}` : count(t) }));
}

/**
 * Draws an axis at height y, with those of the labels that have room.
 * @param {Element} s @param {{t: number, text: string}[]} marks @param {Scale} x @param {Span} range @param {number} y
 */
function drawAxis(s, marks, x, [left, right], y) {
  path(s, `M${left} ${y}H${right}`, "grid");
  let taken = -Infinity, last = "";
  for (const { t, text } of marks) {
    const half = width(text) / 2, at = Math.min(x(t), right - half);
    if (at - half < taken || text === last) continue;
    last = text;
    path(s, `M${x(t)} ${y}v5`, "grid tick");
    label(s, at, y + 20, text, "soft middle");
    taken = at + half + 10;
  }
}

/**
 * Joins ascending points by straight lines; beyond them it is `beyond` past the nearest.
 * @param {number[][]} points @returns {Scale}
 */
function through(points, beyond = 0) {
  return t => {
    const i = points.findIndex(p => p[0] >= t);
    if (i < 0) return points[points.length - 1][1] + beyond;
    const [t1, v1] = points[i];
    if (i === 0) return t === t1 ? v1 : v1 - beyond;
    const [t0, v0] = points[i - 1];
    return v0 + (v1 - v0) * (t - t0) / (t1 - t0);
  };
}

/** The events of some operations as ascending [time, order]. @param {Op[]} ops */
function eventsOf(ops) {
  const events = ops.flatMap(o => [[o.time[0], o.order[0]], [end(o.time), end(o.order)]]).sort((a, b) => a[1] - b[1]);
  for (let i = 1; i < events.length; i++) events[i][0] = Math.max(events[i][0], events[i - 1][0]); // times may run backwards
  return events;
}

/**
 * Lays out the faults in a range. Those that overlap get a line each for their labels.
 * @param {Fault[]} faults @param {Scale} x @param {Span} range
 */
function layFaults(faults, x, [left, right]) {
  const maxLines = 4, /** @type {number[]} */ ends = [];
  const bands = faults.map(f => ({ text: f.text, a: Math.max(x(f.time[0]), left), b: Math.min(x(f.time[1]), right), line: 0 }))
    .filter(f => f.a <= f.b).sort((f, g) => f.a - g.a);
  for (const f of bands) {
    while (ends[f.line] > f.a) f.line++;
    ends[f.line] = f.b;
  }
  /** @param {Element} s @param {number} bottom */
  function draw(s, bottom) {
    for (const f of bands) box(s, f.a, 0, Math.max(f.b - f.a, 1), bottom, "band");
    bands.forEach((f, i) => {
      if (f.line >= maxLines) return;
      box(s, f.a, f.line * 22, Math.max(f.b - f.a, 1), 2, "extent");
      const alone = !bands.some(g => g !== f && g.line === f.line), next = bands.find((g, j) => j > i && g.line === f.line);
      const at = alone ? clamp(right - width(f.text) - 8, left + 6, f.a + 6) : f.a + 6, room = (next?.a ?? right) - at - 4;
      if (room > 44) label(s, at, f.line * 22 + 17, fit(f.text, room, "13px", 0), "fault");
    });
  }
  return { height: Math.min(ends.length, maxLines) * 22, draw };
}
