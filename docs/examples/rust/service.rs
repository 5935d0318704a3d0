//! Turns a function of a service's keys into a model program for Pinyon. library.rs is an example.
//!
//! The function gets an error for each key that Pinyon has not sent yet, and runs again from the start once that key
//! has arrived. So it must change nothing but the keys.
#![allow(dead_code)] // A model may need only some of these functions.

use crate::json::{rounding_error, significant_digits, Json};
use std::collections::{BTreeMap, BTreeSet};

/// Reads and changes the keys, and returns the result of the call. The call has "f", "in" and "key". Without "applies",
/// it also has "out" if a result was recorded.
pub type Model = fn(db: &mut Keys, call: &Json) -> Result<Json, String>;

/// The keys as one call sees them. Changing a value in place changes its key, and Null deletes a key.
#[derive(Default)]
pub struct Keys {
    values: BTreeMap<String, Json>,
    has_all: bool,
    written: BTreeSet<String>,
    need: Option<Json>,
    choices: Vec<usize>, // what choose must return at first
    chosen: Vec<usize>,
    other_choices: Vec<Vec<usize>>,
}

impl Keys {
    fn ask(&mut self, need: Json) -> Result<(), String> {
        if self.has_all {
            return Ok(());
        }
        self.need.get_or_insert(need); // The reply is made from this, even if the model ignores the error.
        Err("a key has not arrived".into())
    }

    /// Asks for several keys at once, which is faster than one at a time.
    pub fn prefetch(&mut self, keys: impl IntoIterator<Item = String>) -> Result<(), String> {
        let missing = BTreeSet::from_iter(keys.into_iter().filter(|key| !self.values.contains_key(key)));
        if missing.is_empty() { Ok(()) } else { self.ask(Json::List(missing.into_iter().map(Json::Text).collect())) }
    }

    /// Returns Null if the key does not exist.
    pub fn get(&mut self, key: &str) -> Result<&mut Json, String> {
        self.prefetch([key.into()])?;
        Ok(self.values.entry(key.into()).or_default())
    }

    pub fn has(&mut self, key: &str) -> Result<bool, String> {
        Ok(*self.get(key)? != Json::Null)
    }

    pub fn set(&mut self, key: &str, value: Json) {
        self.values.insert(key.into(), value);
        self.written.insert(key.into());
    }

    pub fn delete(&mut self, key: &str) {
        self.set(key, Json::Null);
    }

    /// Lists all keys. The call then depends on every call that overlaps it, which makes the check slower.
    pub fn keys(&mut self) -> Result<Vec<String>, String> {
        self.ask("all".into())?;
        Ok(self.values.iter().filter(|(_, value)| **value != Json::Null).map(|(key, _)| key.clone()).collect())
    }

    /// Returns a number below n. The model runs once for each. A model with "applies" cannot choose.
    pub fn choose(&mut self, n: usize) -> usize {
        assert!(n > 0, "choose needs at least one choice");
        let given = self.choices.get(self.chosen.len()).copied();
        if given.is_none() {
            self.other_choices.extend((1..n).map(|other| [&self.chosen[..], &[other]].concat()));
        }
        self.chosen.push(given.unwrap_or(0));
        given.unwrap_or(0)
    }
}

/// Floating point is off in about the 16th digit, as in 10.1 + 0.2 = 10.299999999999999. Some such results happen to
/// print shorter, so a Float that the model has computed is trusted only up to this many digits.
const MAX_COMPUTED_DIGITS: usize = 12;

/// Returns the Floats in a value that have more than MAX_COMPUTED_DIGITS, as text.
fn long_floats(value: &Json) -> BTreeSet<String> {
    match value {
        Json::Float(_) if significant_digits(&value.to_string()).len() > MAX_COMPUTED_DIGITS => {
            BTreeSet::from([value.to_string()])
        }
        Json::List(items) => items.iter().flat_map(long_floats).collect(),
        Json::Object(fields) => fields.values().flat_map(long_floats).collect(),
        _ => BTreeSet::new(),
    }
}

fn step(model: Model, request: &Json) -> Result<Json, String> {
    let has_result = matches!(request, Json::Object(fields) if fields.contains_key("out"));
    let mut next = Vec::new();
    let mut untried = vec![Vec::new()];
    while let Some(choices) = untried.pop() {
        let values = std::mem::take(request["state"].clone().as_object()?);
        let mut db = Keys { values, has_all: request["all"] == Json::Bool(true), choices, ..Keys::default() };
        let result = model(&mut db, request);
        if let Some(need) = db.need {
            return Ok(Json::object([("need", need)]));
        }
        let result = result?;
        let returned = BTreeSet::from_iter(db.values.values().chain([&result]).flat_map(long_floats));
        if let Some(computed) = returned.difference(&long_floats(request)).next() {
            return Err(rounding_error(computed));
        }
        let out = Json::parse(&result.to_string()); // This makes an Int of a Float such as 1.0.
        db.values.retain(|key, value| db.written.contains(key) || *value != request["state"][key]);
        if request["call"] == "apply".into() {
            if !db.chosen.is_empty() {
                return Err(r#"a model that chooses must leave out "applies""#.into());
            }
            return Ok(Json::object([("state", Json::Object(db.values)), ("out", out)]));
        }
        if !has_result || out == request["out"] {
            next.push(Json::Object(db.values));
        } else if db.chosen.is_empty() {
            let why = Json::Text(format!("the model returns {out}"));
            return Ok(Json::object([("next", Json::List(next)), ("why", why)]));
        }
        untried.extend(db.other_choices);
    }
    Ok(Json::object([("next", Json::List(next))]))
}

/// Answers Pinyon's requests. The description is a JSON object.
pub fn serve(model: Model, description: &str) -> Result<(), String> {
    let mut described = Json::parse(r#"{"initial": {}, "keys": "on-demand", "batches": true}"#);
    described.as_object()?.append(Json::parse(description).as_object()?);
    let error_reply = |error| Json::object([("error", Json::Text(error))]);
    let reply_to = |request: &Json| step(model, request).unwrap_or_else(error_reply);
    for line in std::io::stdin().lines() {
        let request = Json::parse(&line.map_err(|error| error.to_string())?);
        let reply = match (request["call"].as_str()?, &request["steps"]) {
            ("describe", _) => described.clone(),
            ("batch", Json::List(steps)) => {
                Json::object([("replies", Json::List(steps.iter().map(reply_to).collect()))])
            }
            _ => reply_to(&request),
        };
        println!("{reply}"); // Rust flushes standard output at the end of each line.
    }
    Ok(())
}
