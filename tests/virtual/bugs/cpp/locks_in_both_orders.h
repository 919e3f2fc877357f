// A broadcast node whose handlers take the same two locks in opposite orders.
#include <mutex>

#include "node.h"

inline void locksInBothOrders(bool fixed) {
  std::mutex messagesMutex, requestsMutex;
  std::string messages;
  int requests = 0;
  run([&](const Request& request) -> std::string {
    if (request["type"] == "broadcast") {
      std::lock_guard first(messagesMutex);
      messages += (messages.empty() ? "" : ",") + request["message"];
      std::lock_guard second(requestsMutex);
      requests++;
      return "";
    }
    std::unique_lock first(requestsMutex);
    requests++;
    if (fixed) first.unlock();
    std::lock_guard second(messagesMutex);
    return ",\"messages\":[" + messages + "]";
  });
}
