//! A counter in lin-kv. It updates the sum with `cas`, but creates it with `write`,
//! so one of two first additions can overwrite the other.
use crate::node::Node;

fn read_sum(node: &Node) -> Option<i64> {
    node.call("lin-kv", object! {"type": "read", "key": "sum"})["value"].int()
}

fn try_to_add(node: &Node, delta: i64, fixed: bool) -> bool {
    let request = match read_sum(node) {
        Some(sum) => object! {"type": "cas", "from": sum, "to": sum + delta},
        None if fixed => {
            object! {"type": "cas", "from": 0, "to": delta, "create_if_not_exists": true}
        }
        None => object! {"type": "write", "value": delta},
    };
    node.call("lin-kv", request.with("key", "sum"))["type"].text() != "error"
}

pub fn run(fixed: bool) {
    let node = Node::init();
    node.run(|request| match request["delta"].int() {
        Some(delta) => {
            while !try_to_add(&node, delta, fixed) {}
            object! {}
        }
        None => object! {"value": read_sum(&node).unwrap_or(0)},
    });
}
