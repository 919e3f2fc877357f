// A broadcast node whose messages name the lines that sent them. Its argument adds a bug, or a way to print.
use std::io::{stdin, stdout, BufWriter, Write};
use std::sync::mpsc::{channel, sync_channel, Sender};
use std::sync::{Arc, Condvar, Mutex, OnceLock, RwLock};
use std::thread::{sleep, spawn};
use std::time::{Duration, Instant};

static ID: OnceLock<String> = OnceLock::new();
static QUEUE: OnceLock<Sender<String>> = OnceLock::new();
static VALUES: Mutex<Vec<u64>> = Mutex::new(Vec::new());
static TABLE: RwLock<()> = RwLock::new(());

fn is(mode: &str) -> bool {
    std::env::args().any(|one| one == mode)
}

fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = line.split_once(&format!("\"{name}\":")).unwrap().1;
    rest.split([',', '}']).next().unwrap().trim_matches('"')
}

#[inline(always)]
fn send(dest: &str, body: String) {
    let text = format!(r#"{{"src":"{}","dest":"{dest}","body":{{{body}}}}}"#, ID.get().unwrap());
    let mut out = BufWriter::new(stdout().lock());
    if is("queue") { return QUEUE.get().unwrap().send(text).unwrap(); }
    if is("buffered") { writeln!(out, "{text}").and_then(|_| out.flush()).unwrap() } else { println!("{text}") }
}

fn reply(line: &str, fields: &str) {
    let [src, kind, id] = ["src", "type", "msg_id"].map(|name| field(line, name));
    send(src, format!(r#""type":"{kind}_ok","in_reply_to":{id}{fields}"#));
}

fn gossip(value: u64, line: u32) -> String {
    format!(r#""type":"gossip","message":{value},"line":{line},"pad":"{}""#, "é".repeat(3000))
}

// An optimizer would merge the two calls.
fn forward(peer: &str, value: u64) {
    if value % 2 == 0 {
        send(peer, gossip(value, line!())) // forward
    } else {
        send(peer, gossip(value, line!())) // forward
    }
}

macro_rules! ping {
    () => {
        send("n0", format!(r#""type":"ping","line":{}"#, line!()))
    };
}

fn retry(unacknowledged: Vec<u64>) {
    let mut once = vec![1];
    loop {
        sleep(Duration::from_millis(500));
        for _ in once.drain(..) {
            ping!();
        }
        for value in &unacknowledged {
            forward("n0", *value); // never
        }
    }
}

fn start_idle_threads() {
    let (sender, queue) = channel();
    QUEUE.set(sender).unwrap();
    let queue = Arc::new(Mutex::new(queue));
    for queue in [queue.clone(), queue] {
        spawn(move || loop { let text = queue.lock().unwrap().recv().unwrap(); println!("{text}") });
    }
    spawn(|| drop(Condvar::new().wait_while(Mutex::new(()).lock().unwrap(), |_| true)));
    spawn(|| retry(Vec::new()));
}

fn hang() {
    let _guards = (VALUES.lock(), TABLE.read());
    if is("mutex") { drop(VALUES.lock()) } // mutex
    if is("rwlock") { drop(TABLE.write()) } // rwlock
    let (sender, answers) = sync_channel(0);
    if is("full") { sender.send(()).unwrap() } // full
    if is("reply") { answers.recv().unwrap() } // reply
    if is("compute") { loop { std::hint::black_box(vec![1; 5000]); } } // compute
    if is("log") { loop { eprintln!("waiting") } } // log
    if is("clock") { loop { let _ = Instant::now(); } } // clock
}

pub fn main() {
    // A debug build would panic twice.
    assert!(!cfg!(debug_assertions) && std::hint::black_box(255u8) + 1 == 0);
    for line in stdin().lines() {
        let line = line.unwrap();
        match field(&line, "type") {
            "echo" => {
                reply(&line, r#","echo":"another workload""#); // never
            }
            "broadcast" => {
                if is("thread") { spawn(hang).join().unwrap() } else { hang() } // caller
                for peer in ["n0", "n1", "n2"] {
                    forward(peer, field(&line, "message").parse().unwrap());
                }
                reply(&line, "");
            }
            "gossip" => VALUES.lock().unwrap().push(field(&line, "message").parse().unwrap()),
            "read" => reply(&line, &format!(r#","messages":{:?}"#, VALUES.lock().unwrap())),
            "ping" => {}
            "topology" => reply(&line, ""),
            _ => {
                ID.set(field(&line, "dest").into()).unwrap();
                start_idle_threads();
                reply(&line, "");
            }
        }
    }
}
