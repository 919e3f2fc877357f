use std::hash::{BuildHasher, RandomState};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

fn main() {
    let (sender, late) = mpsc::channel();
    thread::spawn(move || {
        thread::sleep(Duration::from_secs(60));
        sender.send(RandomState::new().hash_one(0))
    });
    println!("{} {:?}", late.recv().unwrap(), Instant::now());
}
