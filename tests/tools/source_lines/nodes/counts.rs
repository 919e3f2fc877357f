// An echo node whose lines say how often they run, for 10 requests. A line with "= ?" has no count.
use std::future::Future;
use std::io::stdin;
use std::sync::Mutex;
use std::task::{Context, Waker};
use std::{env, process, thread, time::Duration};

static HELD: Mutex<()> = Mutex::new(());

fn branch(n: u32) -> u32 { // = 10
    if n <= 2 { // = 10
        1 // = 2
    } else if n <= 5 { // = 8
        2 // = 3
    } else { // = ?
        3 // = 5
    }
}

fn even(n: u32) -> Option<u32> {
    let half = (n % 2 == 0).then_some(n / 2)?; // = 10
    let Some(less) = half.checked_sub(3) else { // = 5
        return None; // = 2
    };
    if let Some(rest) = less.checked_sub(2) { // = 3
        return Some(rest); // = 1
    }
    let value = { // = ?
        less.checked_sub(1)? // = 2
    };
    match value { // = 1
        0 => Some(0), // = 1
        _ => None, // = 0
    }
}

fn generic<T: Copy>(items: &[T]) -> usize {
    let mut total = items.iter().map(|_| 1).sum(); // = 20
    for _item in items { // = ?
        total += 1; // = 50
    }
    total // = 20
}

#[allow(dead_code)]
fn unused() {
    branch(0); // = 0
}

async fn suspend(n: u32) {
    if n > 4 { // = 10
        std::future::pending::<()>().await; // = 6
        branch(0); // = 0
    }
    let _copy = n; // = 4
}

fn forget_unlock(n: u32) {
    let _copy = n; // = ?
    std::mem::forget(HELD.lock()); // = ?
    after_lock(); // = ?
    if n == 0 {
        branch(0); // = 0
    }
}

fn after_lock() {
    let _copy = 0; // = 1
}

fn end(how: &str) {
    if how == "exit" {
        process::exit(3); // exit exit
    }
}

fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = line.split(&format!("\"{name}\":")).nth(1).unwrap_or("0");
    rest.split([',', '}']).next().unwrap()
}

fn main() {
    let mut requests = 0;
    for line in stdin().lines().map(Result::unwrap) {
        let is_init = line.contains("\"init\"");
        if !is_init && requests < 10 {
            requests += 1; // = ?
            branch(requests);
            even(requests);
            generic(&[1, 2]);
            generic(&["a", "b", "c"]);
            let _ = Box::pin(suspend(requests)).as_mut().poll(&mut Context::from_waker(Waker::noop()));
            thread::spawn(move || forget_unlock(requests));
            thread::sleep(Duration::from_millis(1));
        } else if !is_init {
            end(&env::args().nth(1).unwrap()); // exit caller
        }
        let kind = if is_init { "init_ok" } else { "echo_ok" };
        let [src, dest, id, echo] = ["src", "dest", "msg_id", "echo"].map(|name| field(&line, name));
        println!(r#"{{"src":{dest},"dest":{src},"body":{{"type":"{kind}","in_reply_to":{id},"echo":{echo}}}}}"#);
    }
}
