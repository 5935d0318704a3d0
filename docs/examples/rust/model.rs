//! A model program for a stock of items. The state is the number of items.

/// Returns the JSON text of a field, if the request has it. That is enough for numbers and plain words.
/// If your states or inputs are lists, objects or free text, use a JSON library such as serde_json.
fn field<'a>(request: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = request.split_once(&format!("\"{name}\":"))?;
    rest.split([',', '}']).next().map(str::trim)
}

fn integer(request: &str, name: &str) -> i64 {
    let value = field(request, name).and_then(|text| text.parse().ok());
    value.unwrap_or_else(|| panic!("{name:?} must be an integer"))
}

fn answer(request: &str) -> String {
    if field(request, "call") == Some(r#""describe""#) {
        return concat!(
            r#"{"name":"stock","initial":0,"keys":"separate","reads":["count",{"f":"take","out":false}],"#,
            r#""applies":true,"accepts_edited_states":true}"#
        )
        .into();
    }
    let items = integer(request, "state");
    let (after, result) = match field(request, "f") {
        Some(r#""add""#) => (items.checked_add(integer(request, "in")).expect("overflow"), "null".into()),
        Some(r#""take""#) => match integer(request, "in") {
            amount if amount <= items => (items.checked_sub(amount).expect("overflow"), "true".into()),
            _ => (items, "false".into()),
        },
        Some(r#""count""#) => (items, items.to_string()),
        _ => return r#"{"error":"unknown operation"}"#.into(),
    };
    format!(r#"{{"state":{after},"out":{result}}}"#)
}

fn main() -> std::io::Result<()> {
    for request in std::io::stdin().lines() {
        println!("{}", answer(&request?)); // Rust flushes standard output at the end of each line.
    }
    Ok(())
}
