use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

fn main() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let late = runtime.spawn(async {
        tokio::time::sleep(Duration::from_secs(60)).await;
        RandomState::new().hash_one(0)
    });
    println!("{} {:?}", runtime.block_on(late).unwrap(), Instant::now());
}
