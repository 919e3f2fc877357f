// An id generator that reads its counter in one locked section, and increments it in the next.
#include <mutex>

#include "node.h"

inline void checkThenAct(bool fixed) {
  std::mutex mutex;
  int counter = 0;
  auto get = [&] {
    std::lock_guard guard(mutex);
    return counter;
  };
  run([&](const Request& request) {
    int seen = get();
    std::lock_guard guard(mutex);
    counter++;
    return ",\"id\":\"" + request["dest"] + "-" + std::to_string(fixed ? counter : seen) + "\"";
  });
}
