//! The part of JSON that these nodes need. Numbers are integers, and strings keep their escapes.
use std::{collections::BTreeMap, fmt, ops::Index};

#[derive(Clone)]
pub enum Json {
    Null,
    Bool(bool),
    Int(i64),
    Text(String),
    List(Vec<Json>),
    Object(BTreeMap<String, Json>),
}
use Json::*;

/// Builds an object: `object! {"type": "read", "key": 1}`.
macro_rules! object {
    ($($key:literal: $value:expr),*) => {
        $crate::json::Json::Object([$(($key.to_string(), $value.into())),*].into())
    };
}

impl Json {
    pub fn parse(mut text: &str) -> Json {
        parse_value(&mut text)
    }

    pub fn int(&self) -> Option<i64> {
        if let Int(number) = self { Some(*number) } else { None }
    }

    pub fn text(&self) -> &str {
        if let Text(text) = self { text } else { "" }
    }

    pub fn list(&self) -> &[Json] {
        if let List(items) = self { items } else { &[] }
    }

    /// Adds a field to an object.
    pub fn with(mut self, key: &str, value: impl Into<Json>) -> Json {
        if let Object(fields) = &mut self {
            fields.insert(key.to_string(), value.into());
        }
        self
    }
}

/// Removes a token from the start of the text, if it is there.
fn take(rest: &mut &str, token: &str) -> bool {
    *rest = rest.trim_start_matches([' ', ',', ':']);
    rest.strip_prefix(token).map(|after| *rest = after).is_some()
}

fn parse_value(rest: &mut &str) -> Json {
    if take(rest, "{") {
        let mut fields = BTreeMap::new();
        while !take(rest, "}") {
            fields.insert(parse_value(rest).text().to_string(), parse_value(rest));
        }
        Object(fields)
    } else if take(rest, "[") {
        let mut items = vec![];
        while !take(rest, "]") {
            items.push(parse_value(rest));
        }
        List(items)
    } else if take(rest, "\"") {
        let mut end = 0;
        while rest.as_bytes()[end] != b'"' {
            end += if rest.as_bytes()[end] == b'\\' { 2 } else { 1 };
        }
        let text = rest[..end].to_string();
        *rest = &rest[end + 1..];
        Text(text)
    } else {
        let (word, after) = rest.split_at(rest.find([',', ']', '}', ' ']).unwrap());
        *rest = after;
        match word {
            "null" => Null,
            "true" | "false" => Bool(word == "true"),
            _ => Int(word.parse().unwrap()),
        }
    }
}

impl fmt::Display for Json {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Null => write!(out, "null"),
            Bool(value) => write!(out, "{value}"),
            Int(number) => write!(out, "{number}"),
            Text(text) => write!(out, "\"{text}\""),
            List(items) => {
                let items: Vec<_> = items.iter().map(Json::to_string).collect();
                write!(out, "[{}]", items.join(","))
            }
            Object(fields) => {
                let fields: Vec<_> = fields.iter().map(|(k, v)| format!("\"{k}\":{v}")).collect();
                write!(out, "{{{}}}", fields.join(","))
            }
        }
    }
}

impl Index<&str> for Json {
    type Output = Json;

    fn index(&self, key: &str) -> &Json {
        if let Object(fields) = self { fields.get(key).unwrap_or(&Null) } else { &Null }
    }
}

impl From<bool> for Json {
    fn from(value: bool) -> Json {
        Bool(value)
    }
}

impl From<i64> for Json {
    fn from(number: i64) -> Json {
        Int(number)
    }
}

impl From<&str> for Json {
    fn from(text: &str) -> Json {
        Text(text.to_string())
    }
}

impl<T: Into<Json>> FromIterator<T> for Json {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Json {
        List(items.into_iter().map(Into::into).collect())
    }
}
