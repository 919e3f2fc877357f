// Nodes with one bug each. Usage: node BUG [fixed]
#include <map>

#include "check_then_act.h"
#include "locks_in_both_orders.h"
#include "read_lock_twice.h"

int main(int count, char** args) {
  std::map<std::string, void (*)(bool)> bugs = {
      {"check-then-act", checkThenAct},
      {"locks-in-both-orders", locksInBothOrders},
      {"read-lock-twice", readLockTwice},
  };
  bugs.at(args[1])(count > 2);
}
