//! A broadcast node that sends batches. An acknowledgement clears the peer's whole queue,
//! including the messages that arrived while the batch was in flight.
use crate::{json::Json, node::Node};
use std::collections::{BTreeMap, BTreeSet};
use std::{sync::Mutex, thread, time::Duration};

const INTERVAL: Duration = Duration::from_millis(200);
const TIMEOUT: Duration = Duration::from_secs(1);

fn gossip(node: &Node, peer: &str, queue: &Mutex<Vec<i64>>, fixed: bool) {
    loop {
        thread::sleep(INTERVAL);
        let batch = queue.lock().unwrap().clone();
        if batch.is_empty() {
            continue;
        }
        let request = object! {"type": "gossip", "messages": Json::from_iter(batch.clone())};
        if node.call_within(TIMEOUT, peer, request).is_none() {
            continue;
        }
        if fixed {
            queue.lock().unwrap().drain(..batch.len());
        } else {
            queue.lock().unwrap().clear();
        }
    }
}

pub fn run(fixed: bool) {
    let node = &Node::init();
    let messages = Mutex::new(BTreeSet::new());
    let queues: BTreeMap<_, _> = node.peers.iter().map(|id| (id, Mutex::default())).collect();
    thread::scope(|scope| {
        for (peer, queue) in &queues {
            scope.spawn(move || gossip(node, peer, queue, fixed));
        }
        node.run(|request| {
            let mut messages = messages.lock().unwrap();
            match request["type"].text() {
                "read" => return object! {"messages": Json::from_iter(messages.clone())},
                "gossip" => messages.extend(request["messages"].list().iter().flat_map(Json::int)),
                "broadcast" => {
                    let message = request["message"].int().unwrap();
                    messages.insert(message);
                    queues.values().for_each(|queue| queue.lock().unwrap().push(message));
                }
                _ => {}
            }
            object! {}
        });
    });
}
