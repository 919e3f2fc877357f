// A broadcast node that takes its read lock twice. A writer in between blocks the second attempt.
#include <pthread.h>

#include "node.h"

inline void readLockTwice(bool fixed) {
  // The default lock of glibc lets readers overtake a writer, so it can't show this bug.
  pthread_rwlock_t lock = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
  std::string messages;
  auto snapshot = [&] {
    pthread_rwlock_rdlock(&lock);
    std::string copy = messages;
    pthread_rwlock_unlock(&lock);
    return copy;
  };
  run([&](const Request& request) -> std::string {
    if (request["type"] == "broadcast") {
      pthread_rwlock_wrlock(&lock);
      messages += (messages.empty() ? "" : ",") + request["message"];
      pthread_rwlock_unlock(&lock);
      return "";
    }
    if (!fixed) pthread_rwlock_rdlock(&lock);
    std::string fields = ",\"messages\":[" + snapshot() + "]";
    if (!fixed) pthread_rwlock_unlock(&lock);
    return fields;
  });
}
