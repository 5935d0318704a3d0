//! Records the calls of a test as a history for Pinyon.
#![allow(dead_code)] // A test may need only some of these functions.

use std::{collections::BTreeMap, fmt::Display, fs::File, io::Write, sync::Mutex};
use std::time::{Instant, SystemTime, UNIX_EPOCH};

/// Returns a string as JSON. The format `{:?}` would write some characters in a way that JSON does not have.
pub fn quote(text: &str) -> String {
    let needs_escape = |c: char| c < ' ' || c == '"' || c == '\\';
    let escape = |c: char| if needs_escape(c) { format!("\\u{:04x}", c as u32) } else { c.into() };
    format!("\"{}\"", String::from_iter(text.chars().map(escape)))
}

/// Returns bytes as a JSON string with one character for each.
pub fn bytes(data: &[u8]) -> String {
    quote(&String::from_iter(data.iter().map(|&byte| char::from(byte))))
}

/// Returns an instant as Unix nanoseconds.
pub fn instant(time: SystemTime) -> i128 {
    match time.duration_since(UNIX_EPOCH) {
        Ok(after) => after.as_nanos() as i128,
        Err(before) => -(before.duration().as_nanos() as i128),
    }
}

/// Writes one history. All clients share it.
pub struct Recorder {
    log: Mutex<(File, u128)>, // The number is the time of the last event.
    start: Instant,
}

/// Makes one call at a time.
pub struct Client<'a> {
    recorder: &'a Recorder,
    name: String,
    errors: u64, // After a pending operation, the client continues as a new process.
}

/// The hints of one call.
#[derive(Default)]
pub struct Hints {
    fields: BTreeMap<String, String>,
    /// Set this before you return an error, if the call certainly had no effect. Its outcome is then "fail".
    pub no_effect: bool,
}

impl Hints {
    /// The value must display as JSON, as integers, `serde_json::Value` and the result of `quote` do.
    pub fn set(&mut self, name: &str, value: impl Display) {
        self.fields.insert(name.into(), format!("{}:{value}", quote(name)));
    }
}

impl Recorder {
    pub fn new(path: &str, model: &str) -> std::io::Result<Self> {
        Self::with_header(path, &format!(r#""model":{}"#, quote(model)))
    }

    /// `initial` takes the place of the model's initial state, and must display as JSON.
    pub fn with_initial(path: &str, model: &str, initial: impl Display) -> std::io::Result<Self> {
        Self::with_header(path, &format!(r#""model":{},"initial":{initial}"#, quote(model)))
    }

    fn with_header(path: &str, fields: &str) -> std::io::Result<Self> {
        let mut file = File::create(path)?;
        let start = Instant::now();
        // The Unix time of the start lets Pinyon merge this history with those of other programs.
        // Each sample is too small by the delay between its two readings, so the largest is the best.
        let origin = instant((0..100_000).map(|_| SystemTime::now() - start.elapsed()).max().unwrap());
        let header = format!(r#"{{"pinyon":"history","version":1,{fields},"time_origin":{origin}}}"#);
        file.write_all((header + "\n").as_bytes())?;
        Ok(Self { log: Mutex::new((file, 0)), start })
    }

    pub fn client(&self, name: &str) -> Client<'_> {
        Client { recorder: self, name: name.into(), errors: 0 }
    }

    /// Writes an event, and returns its id. Times are unique, so a call's time is also its id.
    fn event(&self, kind: &str, id: Option<u128>, fields: &str) -> u128 {
        let (file, last) = &mut *self.log.lock().unwrap();
        *last = self.start.elapsed().as_nanos().max(*last + 1);
        let id = id.unwrap_or(*last);
        let line = format!(r#"{{"event":"{kind}","id":{id},"time":{last},{fields}}}"#);
        file.write_all((line + "\n").as_bytes()).expect("cannot write the history");
        id
    }
}

impl Client<'_> {
    /// Records a call without hints. `op` is a string of JSON fields, and the result must display as JSON.
    pub fn call<T: Display, E>(
        &mut self, op: &str, action: impl FnOnce() -> Result<Option<T>, E>,
    ) -> Result<Option<T>, E> {
        self.hinted(op, |_| action())
    }

    /// If the action returns an error, the operation is pending unless `no_effect` is set, and keeps its hints.
    /// If the action panics, the operation is pending without hints.
    pub fn hinted<T: Display, E>(
        &mut self, op: &str, action: impl FnOnce(&mut Hints) -> Result<Option<T>, E>,
    ) -> Result<Option<T>, E> {
        let process = format!("{}.{}", self.name, self.errors);
        let fields = format!(r#""client":{},"process":{},{op}"#, quote(&self.name), quote(&process));
        let id = self.recorder.event("invoke", None, &fields);
        self.errors += 1; // This is undone if the outcome is known, so that a panic counts too.
        let mut hints = Hints::default();
        let result = action(&mut hints);
        let outcome = match &result {
            Ok(out) => {
                let out = out.as_ref().map_or("null".into(), T::to_string);
                self.errors -= 1;
                format!(r#""outcome":"ok","out":{out}"#)
            }
            Err(_) if hints.no_effect => {
                self.errors -= 1;
                r#""outcome":"fail","error":"no effect""#.into()
            }
            Err(_) => r#""outcome":"info""#.into(),
        };
        let hints = Vec::from_iter(hints.fields.into_values()).join(",");
        self.recorder.event("complete", Some(id), &format!(r#"{outcome},"hints":{{{hints}}}"#));
        result
    }
}
