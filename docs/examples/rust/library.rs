//! A model program for a library, whose server chooses the id of each loan.

mod json;
mod service;
use json::Json;
use service::Keys;

fn books_of<'a>(db: &'a mut Keys, member: &str) -> Result<&'a mut Vec<Json>, String> {
    db.get(&format!("member/{member}"))?.as_object()?.get_mut("books").ok_or("a member has no books")?.as_list()
}

fn borrow(db: &mut Keys, member: &str, book: &str, id: &Json) -> Result<Json, String> {
    if db.has(&format!("loan/{book}"))? {
        return Ok("taken".into());
    }
    if books_of(db, member)?.len() as i128 >= db.get(&format!("member/{member}"))?["limit"].as_int()? {
        return Ok("over limit".into());
    }
    // After a timeout, nobody has seen the id.
    if *id != Json::Null {
        if id.as_int().is_err() || db.has(&format!("id/{id}"))? {
            return Ok("a new id".into());
        }
        db.set(&format!("id/{id}"), Json::Bool(true));
    }
    db.set(&format!("loan/{book}"), Json::object([("member", member.into()), ("id", id.clone())]));
    let books = books_of(db, member)?;
    books.push(book.into());
    books.sort_by_key(Json::to_string);
    Ok(id.clone())
}

fn give_back(db: &mut Keys, book: &str, id: &Json) -> Result<Json, String> {
    let loan = db.get(&format!("loan/{book}"))?.clone();
    // A loan whose id nobody has seen may have any id that is not in use.
    if loan == Json::Null || (loan["id"] != *id && (loan["id"] != Json::Null || db.has(&format!("id/{id}"))?)) {
        return Ok(Json::Bool(false));
    }
    db.set(&format!("id/{id}"), Json::Bool(true));
    db.delete(&format!("loan/{book}"));
    books_of(db, loan["member"].as_str()?)?.retain(|other| *other != book.into());
    Ok(Json::Bool(true))
}

fn loans(db: &mut Keys, member: &str, recorded: &Json) -> Result<Json, String> {
    let mut ids = Json::object([]);
    for book in books_of(db, member)?.clone() {
        let book = book.as_str()?;
        let known = &db.get(&format!("loan/{book}"))?["id"];
        ids.as_object()?.insert(book.into(), if *known == Json::Null { &recorded[book] } else { known }.clone());
    }
    Ok(ids)
}

fn library(db: &mut Keys, call: &Json) -> Result<Json, String> {
    let input = &call["in"];
    match call["f"].as_str()? {
        "borrow" => borrow(db, input["member"].as_str()?, input["book"].as_str()?, &call["out"]),
        "return" => give_back(db, input["book"].as_str()?, &input["id"]),
        "loans" => loans(db, input["member"].as_str()?, &call["out"]),
        "count" => Ok(Json::Int(db.keys()?.iter().filter(|key| key.starts_with("loan/")).count() as i128)),
        _ => Err("unknown operation".into()),
    }
}

fn main() -> Result<(), String> {
    let description = r#"{"name": "library", "accepts_edited_states": true, "reads": ["loans", "count",
        {"f": "borrow", "out": "taken"}, {"f": "borrow", "out": "over limit"}, {"f": "return", "out": false}]}"#;
    service::serve(library, description)
}
