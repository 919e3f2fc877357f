//! A node that handles each request in a thread of its own.
use crate::json::Json;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, mpsc};
use std::{io, thread, time::Duration};

pub struct Node {
    pub id: String,
    pub peers: Vec<String>,
    next_id: AtomicI64,
    pending: Mutex<BTreeMap<i64, mpsc::Sender<Json>>>,
}

impl Node {
    /// Waits for `init`, and answers it.
    pub fn init() -> Node {
        let init = Json::parse(&io::stdin().lines().next().unwrap().unwrap());
        let id = init["body"]["node_id"].text().to_string();
        let ids = init["body"]["node_ids"].list().iter().map(|id| id.text().to_string());
        let peers = ids.filter(|other| *other != id).collect();
        let node = Node { id, peers, next_id: AtomicI64::new(1), pending: Mutex::default() };
        node.reply(&init, object! {});
        node
    }

    /// Handles messages until stdin ends. The handler returns the fields of its reply.
    pub fn run(&self, handler: impl Fn(&Json) -> Json + Sync) {
        let handler = &handler;
        thread::scope(|scope| {
            for line in io::stdin().lines() {
                let message = Json::parse(&line.unwrap());
                if let Some(id) = message["body"]["in_reply_to"].int() {
                    if let Some(caller) = self.pending.lock().unwrap().remove(&id) {
                        caller.send(message["body"].clone()).ok();
                    }
                } else {
                    scope.spawn(move || self.reply(&message, handler(&message["body"])));
                }
            }
            std::process::exit(0);
        })
    }

    /// Sends a request and waits for the reply.
    pub fn call(&self, dest: &str, request: Json) -> Json {
        self.call_within(Duration::MAX, dest, request).unwrap()
    }

    /// Like `call`, but returns `None` after a timeout.
    pub fn call_within(&self, timeout: Duration, dest: &str, request: Json) -> Option<Json> {
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let (caller, replies) = mpsc::channel();
        self.pending.lock().unwrap().insert(id, caller);
        self.send(dest, request.with("msg_id", id));
        let reply = replies.recv_timeout(timeout).ok();
        self.pending.lock().unwrap().remove(&id);
        reply
    }

    fn reply(&self, request: &Json, fields: Json) {
        let kind = format!("{}_ok", request["body"]["type"].text());
        let id = request["body"]["msg_id"].clone();
        self.send(request["src"].text(), fields.with("type", &*kind).with("in_reply_to", id));
    }

    fn send(&self, dest: &str, body: Json) {
        println!("{}", object! {"src": &*self.id, "dest": dest, "body": body});
    }
}
