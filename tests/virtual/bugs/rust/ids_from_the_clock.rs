//! A node whose ids are its name and the time. Two requests in one ms get the same id.
use crate::node::Node;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::UNIX_EPOCH;

pub fn run(fixed: bool) {
    let node = Node::init();
    let count = AtomicU64::new(0);
    node.run(|_| {
        let mut id = format!("{}-{}", node.id, UNIX_EPOCH.elapsed().unwrap().as_millis());
        if fixed {
            id += &format!("-{}", count.fetch_add(1, Ordering::Relaxed));
        }
        object! {"id": &*id}
    });
}
