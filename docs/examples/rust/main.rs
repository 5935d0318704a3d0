//! Records two clients of a stock of items in history.jsonl. With --faulty, the store hands out too many.

mod recorder;
use recorder::{Client, Recorder};
use std::{env, io, sync::Mutex, thread};

/// Stands in for the system under test.
struct Store {
    faulty: bool,
    items: i64,
    version: u64,
}

impl Store {
    /// Returns the result of an operation as JSON, and the number of changes so far.
    fn send(&mut self, f: &str, amount: i64) -> (Option<String>, u64) {
        if f == "count" {
            return (Some(self.items.to_string()), self.version);
        }
        let needed = if self.faulty { 1 } else { amount };
        if f == "take" && self.items < needed {
            return (Some("false".into()), self.version);
        }
        self.items += if f == "add" { amount } else { -amount };
        self.version += 1;
        ((f == "take").then(|| "true".into()), self.version)
    }
}

fn request(client: &mut Client, store: &Mutex<Store>, f: &str, amount: i64, times_out: bool) {
    // An error needs no handling here, because the recorder has made the operation pending.
    let _ = client.hinted(&format!(r#""f":"{f}","in":{amount}"#), |hints| {
        let (out, version) = store.lock().unwrap().send(f, amount);
        hints.set("version", version);
        if times_out {
            return Err("the store named a version, but never confirmed it");
        }
        Ok(out)
    });
}

fn work(mut client: Client, store: &Mutex<Store>) {
    for turn in 0..10 {
        request(&mut client, store, "add", 2, turn == 7);
        request(&mut client, store, "take", 5, false);
        request(&mut client, store, "count", 0, false);
    }
}

fn main() -> io::Result<()> {
    let history = Recorder::new("history.jsonl", "program:stock")?;
    let faulty = env::args().any(|arg| arg == "--faulty");
    let store = Mutex::new(Store { faulty, items: 0, version: 0 });
    thread::scope(|scope| {
        scope.spawn(|| work(history.client("ann"), &store));
        scope.spawn(|| work(history.client("bob"), &store));
    });
    Ok(())
}
