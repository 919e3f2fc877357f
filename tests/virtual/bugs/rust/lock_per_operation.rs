//! A store that locks each operation instead of the transaction, so transactions interleave.
use crate::{json::Json, node::Node};
use std::{collections::BTreeMap, sync::Mutex};

type Store = BTreeMap<i64, Json>;

fn apply(store: &mut Store, operation: &Json) -> Json {
    let [kind, key, value] = operation.list() else { panic!("invalid operation {operation}") };
    let stored = store.entry(key.int().unwrap()).or_insert(Json::Null);
    if kind.text() == "w" {
        *stored = value.clone();
    }
    Json::from_iter([kind.clone(), key.clone(), stored.clone()])
}

pub fn run(fixed: bool) {
    let store = Mutex::new(Store::new());
    Node::init().run(|request| {
        let operations = request["txn"].list().iter();
        let results: Json = if fixed {
            let mut store = store.lock().unwrap();
            operations.map(|operation| apply(&mut store, operation)).collect()
        } else {
            operations.map(|operation| apply(&mut store.lock().unwrap(), operation)).collect()
        };
        object! {"txn": results}
    });
}
