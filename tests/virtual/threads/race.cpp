// An id generator that keeps statistics without a lock, unless it gets an argument.
#include <atomic>
#include <vector>

#include "../bugs/cpp/node.h"

std::vector<int> sizes(1);
std::atomic<int> last;

void note(const std::string& line) { sizes.assign(1, line.size()); }

int main(int count, char**) {
  run([&](const Request& request) {
    if (count == 1) note(request.line);
    return ",\"id\":\"" + request["dest"] + "-" + std::to_string(++last) + "\"";
  });
}
