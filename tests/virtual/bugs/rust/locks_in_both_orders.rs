//! A broadcast node whose handlers take the same two locks in opposite orders.
use crate::{json::Json, node::Node};
use std::sync::Mutex;

pub fn run(fixed: bool) {
    let messages = Mutex::new(Vec::new());
    let requests = Mutex::new(0);
    Node::init().run(|request| match request["type"].text() {
        "broadcast" => {
            let mut messages = messages.lock().unwrap();
            messages.push(request["message"].clone());
            *requests.lock().unwrap() += 1;
            object! {}
        }
        "read" => {
            let mut requests = requests.lock().unwrap();
            *requests += 1;
            if fixed {
                drop(requests);
            }
            object! {"messages": Json::from_iter(messages.lock().unwrap().clone())}
        }
        _ => object! {},
    });
}
