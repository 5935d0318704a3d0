//! Reads the valid JSON that Pinyon sends, and writes JSON.
#![allow(dead_code)] // A model may need only some of these functions.

use std::{collections::BTreeMap, fmt, iter::Peekable, ops::Index, str::Chars};

#[derive(Clone, Debug, Default, PartialEq)]
pub enum Json {
    #[default]
    Null,
    Bool(bool),
    Int(i128),
    Float(f64),
    Text(String),
    List(Vec<Json>),
    Object(BTreeMap<String, Json>),
}

impl Json {
    pub fn parse(text: &str) -> Json {
        next(&mut text.chars().peekable()).expect("no JSON value")
    }

    pub fn object<const N: usize>(fields: [(&str, Json); N]) -> Json {
        Json::Object(fields.into_iter().map(|(name, value)| (name.into(), value)).collect())
    }

    pub fn as_str(&self) -> Result<&str, String> {
        if let Json::Text(text) = self { Ok(text) } else { Err(format!("{self} is not a string")) }
    }

    pub fn as_int(&self) -> Result<i128, String> {
        if let Json::Int(number) = self { Ok(*number) } else { Err(format!("{self} is not an integer")) }
    }

    pub fn as_list(&mut self) -> Result<&mut Vec<Json>, String> {
        if let Json::List(items) = self { Ok(items) } else { Err(format!("{self} is not a list")) }
    }

    pub fn as_object(&mut self) -> Result<&mut BTreeMap<String, Json>, String> {
        if let Json::Object(fields) = self { Ok(fields) } else { Err(format!("{self} is not an object")) }
    }
}

impl From<&str> for Json {
    fn from(text: &str) -> Json {
        Json::Text(text.into())
    }
}

/// A field that does not exist is Null.
impl Index<&str> for Json {
    type Output = Json;

    fn index(&self, name: &str) -> &Json {
        if let Json::Object(fields) = self { fields.get(name).unwrap_or(&Json::Null) } else { &Json::Null }
    }
}

/// Returns the next value, or None at the end of a list or an object.
fn next(chars: &mut Peekable<Chars>) -> Option<Json> {
    Some(match chars.find(|c| !" \t\r\n,:".contains(*c))? {
        ']' | '}' => return None,
        '[' => Json::List(std::iter::from_fn(|| next(chars)).collect()),
        '{' => Json::Object(std::iter::from_fn(|| Some((next(chars)?.as_str().ok()?.into(), next(chars)?))).collect()),
        '"' => Json::Text(rest_of_string(chars)?),
        first => {
            let mut word = String::from(first);
            word.extend(std::iter::from_fn(|| chars.next_if(|c| !" \t\r\n,]}".contains(*c))));
            match word.as_str() {
                "null" => Json::Null,
                "true" | "false" => Json::Bool(word == "true"),
                _ => number(&word).unwrap_or_else(|| panic!("{}", rounding_error(&word))),
            }
        }
    })
}

/// Returns None if the number would lose digits. 1.0 becomes an Int, since Pinyon counts it as equal to the result 1.
fn number(text: &str) -> Option<Json> {
    let whole = text.strip_suffix(".0").unwrap_or(text);
    if !whole.contains(['.', 'e', 'E']) {
        return whole.parse().ok().map(Json::Int);
    }
    let float: f64 = text.parse().ok()?;
    let printed = float.to_string(); // This has no exponent, and no point if the number is whole.
    let is_exact = significant_digits(&printed) == significant_digits(text);
    is_exact.then(|| printed.parse().map_or(Json::Float(float), Json::Int))
}

pub fn significant_digits(number: &str) -> String {
    let mantissa = number.split(['e', 'E']).next().unwrap_or_default();
    mantissa.replace(['-', '.'], "").trim_matches('0').into()
}

pub fn rounding_error(number: impl fmt::Display) -> String {
    format!("{number} is not exact in Rust; compute with integers, such as cents, or record the number as a string")
}

fn rest_of_string(chars: &mut Peekable<Chars>) -> Option<String> {
    let mut units = Vec::new(); // JSON escapes a character as one or two units of UTF-16.
    loop {
        match chars.next()? {
            '"' => return Some(String::from_utf16(&units).expect("half of a surrogate pair")),
            '\\' => units.push(match chars.next()? {
                'u' => u16::from_str_radix(&String::from_iter(chars.by_ref().take(4)), 16).ok()?,
                code => b"\"\\/\x08\x0c\n\r\t"["\"\\/bfnrt".find(code)?].into(),
            }),
            c => units.extend_from_slice(c.encode_utf16(&mut [0; 2])),
        }
    }
}

impl fmt::Display for Json {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Json::Null => write!(f, "null"),
            Json::Bool(truth) => write!(f, "{truth}"),
            Json::Int(number) => write!(f, "{number}"),
            Json::Float(number) if number.abs() >= 1e38 => write!(f, "{number:e}"), // It must not look like an Int.
            Json::Float(number) => write!(f, "{number}"),
            Json::Text(text) => {
                let needs_escape = |c: char| c < ' ' || c == '"' || c == '\\';
                let escape = |c: char| if needs_escape(c) { format!("\\u{:04x}", c as u32) } else { c.into() };
                write!(f, "\"{}\"", String::from_iter(text.chars().map(escape)))
            }
            Json::List(items) => write!(f, "[{}]", Vec::from_iter(items.iter().map(Json::to_string)).join(",")),
            Json::Object(fields) => {
                let fields = fields.iter().map(|(name, value)| format!("{}:{value}", Json::from(name.as_str())));
                write!(f, "{{{}}}", Vec::from_iter(fields).join(","))
            }
        }
    }
}
