//! An id generator that reads its counter in one locked section, and increments it in the next.
use crate::node::Node;
use std::sync::Mutex;

pub fn run(fixed: bool) {
    let node = Node::init();
    let counter = Mutex::new(0);
    node.run(|_| {
        let seen = *counter.lock().unwrap();
        let mut counter = counter.lock().unwrap();
        *counter += 1;
        object! {"id": &*format!("{}-{}", node.id, if fixed { *counter } else { seen })}
    });
}
