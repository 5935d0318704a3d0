//! Uses each feature of a kit's keys, for TestKeysOfTheKits.

mod json;
mod service;
use json::Json;
use service::Keys;

fn append(db: &mut Keys, key: &str, item: usize) -> Result<(), String> {
    db.get(key)?.as_object()?.get_mut("items").unwrap().as_list()?.push(Json::Int(item as i128));
    Ok(())
}

fn probe(db: &mut Keys, call: &Json) -> Result<Json, String> {
    let key = call["in"].as_str()?;
    match call["f"].as_str()? {
        "get" => return Ok(db.get(key)?.clone()),
        "has" => return Ok(Json::Bool(db.has(key)?)),
        "set" => db.set(key, Json::Int(1)),
        "delete" => db.delete(key),
        "append" => append(db, key, 1)?,
        "list" => {
            db.set("new", Json::Int(1));
            db.delete("old");
            return Ok(Json::List(db.keys()?.into_iter().map(Json::Text).collect()));
        }
        "prefetch" => db.prefetch(["a", "b", "b", "c"].map(String::from))?,
        "swallow" => {
            if db.get(key).is_err() {
                let _ = db.get("fallback");
            }
            return Ok("swallowed".into());
        }
        "choose" => {
            let item = db.choose(2);
            append(db, key, item)?;
            return Ok(Json::Int(db.choose(2) as i128));
        }
        _ => return Err("unknown operation".into()),
    }
    Ok(Json::Null)
}

fn main() -> Result<(), String> {
    service::serve(probe, r#"{"name": "probe", "initial": {"a": 1}}"#)
}
