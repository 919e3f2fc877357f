//! Nodes with one bug each. Usage: node BUG [fixed]
#[macro_use]
mod json;
mod node;

mod ack_clears_too_much;
mod check_then_act;
mod first_write_races;
mod ids_from_the_clock;
mod lock_per_operation;
mod locks_in_both_orders;
mod read_lock_twice;

fn main() {
    let args: Vec<String> = std::env::args().collect();
    let fixed = args.get(2).is_some_and(|arg| arg == "fixed");
    match args[1].as_str() {
        "ack-clears-too-much" => ack_clears_too_much::run(fixed),
        "first-write-races" => first_write_races::run(fixed),
        "ids-from-the-clock" => ids_from_the_clock::run(fixed),
        "lock-per-operation" => lock_per_operation::run(fixed),
        "check-then-act" => check_then_act::run(fixed),
        "locks-in-both-orders" => locks_in_both_orders::run(fixed),
        "read-lock-twice" => read_lock_twice::run(fixed),
        name => panic!("there is no bug named {name}"),
    }
}
