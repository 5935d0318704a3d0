//! Records values that JSON lacks, for TestValuesAndTimesOfTheRecorders.

mod recorder;

use recorder::{bytes, instant, Recorder};
use std::time::{Duration, UNIX_EPOCH};

fn main() {
    let time = instant(UNIX_EPOCH + Duration::from_millis(1700000000123));
    let values = format!(r#"[0.10000000000000000001,{time},{{"k":{}}}]"#, bytes(b"a\xff"));
    for (path, out) in [("history.jsonl", values), ("bad0.jsonl", f64::NAN.to_string())] {
        let history = Recorder::new(path, "kv").unwrap();
        history.client("c").call(r#""f":"get","request":"r""#, || Ok::<_, ()>(Some(out))).unwrap();
    }
}
