//! A broadcast node that takes its read lock twice. A writer in between blocks the second attempt.
use crate::{json::Json, node::Node};
use std::sync::RwLock;

pub fn run(fixed: bool) {
    let messages = RwLock::new(Vec::new());
    let snapshot = || Json::from_iter(messages.read().unwrap().clone());
    Node::init().run(|request| match request["type"].text() {
        "broadcast" => {
            messages.write().unwrap().push(request["message"].clone());
            object! {}
        }
        "read" => {
            let _guard = (!fixed).then(|| messages.read().unwrap());
            object! {"messages": snapshot()}
        }
        _ => object! {},
    });
}
