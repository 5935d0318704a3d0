//! Ends calls with an error and a panic. TestHintsOfTheRecorders has the operations that must result.

mod recorder;
use std::panic::{catch_unwind, AssertUnwindSafe};

fn main() {
    let history = recorder::Recorder::new("history.jsonl", "kv").unwrap();
    let mut client = history.client("c\"\\\n\0e\u{301}");
    let _ = client.hinted::<i32, _>(r#""f":"timed-out""#, |hints| {
        hints.set("index", 2);
        Err("timeout")
    });
    let _ = catch_unwind(AssertUnwindSafe(|| client.call::<i32, ()>(r#""f":"panicked""#, || panic!())));
    let _ = client.hinted::<i32, _>(r#""f":"refused""#, |hints| {
        hints.no_effect = true;
        Err("connection refused")
    });
    let _ = client.hinted::<i32, ()>(r#""f":"next""#, |hints| {
        hints.set("index", (1u64 << 53) + 1);
        Ok(None)
    });
    let _ = client.hinted::<i32, ()>(r#""f":"text""#, |hints| {
        hints.set("id", recorder::quote("e\u{301}\u{1f600}"));
        Ok(None)
    });
}
