//! A broadcast node that sends each value to each peer until it is acknowledged.
//! Usage: node table|waits|fixed
#![allow(dead_code)]
#[macro_use]
#[path = "../../bugs/rust/json.rs"]
mod json;

use json::Json;
use std::collections::{BTreeSet, HashMap};
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex, mpsc};
use std::{env, io, thread, time::Duration};

type Callback = Box<dyn FnOnce() + Send>;

#[derive(Default)]
struct Node {
    last_id: AtomicI64,
    callbacks: Mutex<HashMap<i64, Callback>>,
}

fn send(src: &str, dest: &str, body: Json) {
    println!("{}", object! {"src": src, "dest": dest, "body": body});
}

fn deliver(node: &Node, variant: &str, src: &str, peer: &str, value: i64) {
    let (done, acks) = mpsc::channel();
    loop {
        let id = node.last_id.fetch_add(1, Ordering::Relaxed);
        let request = object! {"type": "gossip", "message": value, "msg_id": id};
        let (done, name) = (done.clone(), peer.to_string());
        let mut callback: Callback = Box::new(move || drop(done.send(name)));
        if variant == "waits" {
            let (reply, replies) = mpsc::channel();
            thread::spawn(move || replies.recv().map(|()| callback()));
            callback = Box::new(move || reply.send(()).unwrap());
        }
        node.callbacks.lock().unwrap().insert(id, callback);
        send(src, peer, request);
        if acks.recv_timeout(Duration::from_millis(500)).is_ok() {
            return;
        }
        if variant == "fixed" {
            node.callbacks.lock().unwrap().remove(&id);
        }
    }
}

fn main() {
    let variant: &str = env::args().nth(1).unwrap().leak();
    let node = Arc::new(Node::default());
    let mut ids: Vec<String> = vec![];
    let mut values = BTreeSet::new();
    for line in io::stdin().lines() {
        let message = Json::parse(&line.unwrap());
        let (me, body) = (message["dest"].text(), &message["body"]);
        if let Some(id) = body["in_reply_to"].int() {
            node.callbacks.lock().unwrap().remove(&id).map(|callback| callback());
            continue;
        }
        let kind = body["type"].text();
        let mut reply = object! {"type": &*format!("{kind}_ok"), "in_reply_to": body["msg_id"].clone()};
        values.extend(body["message"].int());
        match kind {
            "init" => ids.extend(body["node_ids"].list().iter().map(|id| id.text().to_string())),
            "read" => reply = reply.with("messages", values.iter().copied().collect::<Json>()),
            "broadcast" => {
                for peer in ids.iter().filter(|id| *id != me).cloned() {
                    let (node, me, value) = (node.clone(), me.to_string(), body["message"].int().unwrap());
                    thread::spawn(move || deliver(&node, variant, &me, &peer, value));
                }
            }
            _ => {}
        }
        send(me, message["src"].text(), reply);
    }
}
