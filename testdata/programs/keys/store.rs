//! Stores and adds values, for TestValuesOfTheKits. Its argument is its description.

mod json;
mod service;
use json::Json;
use service::Keys;

fn store(db: &mut Keys, call: &Json) -> Result<Json, String> {
    let value = db.get(call["key"].as_str()?)?;
    *value = match (call["f"].as_str()?, &*value, &call["in"]) {
        ("put", _, input) => input.clone(),
        ("add", Json::Float(a), Json::Float(b)) => Json::Float(a + b),
        ("add", a, b) => Json::Int(a.as_int()? + b.as_int()?),
        ("time", ..) => call["invoke"].clone(),
        _ => value.clone(),
    };
    Ok(value.clone())
}

fn main() -> Result<(), String> {
    service::serve(store, &std::env::args().nth(1).ok_or("no description")?)
}
