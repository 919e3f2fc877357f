// A node that handles each request in a thread of its own.
#pragma once
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <string>
#include <thread>

// A request whose fields are read from its text.
struct Request {
  std::string line;

  // Returns a field that is a word or a number.
  std::string operator[](const std::string& name) const {
    size_t start = line.find_first_not_of(" \"", line.find('"' + name + "\":") + name.size() + 3);
    return line.substr(start, line.find_first_of("\",}", start) - start);
  }
};

// Returns the fields of the reply as JSON, each after a comma.
using Handler = std::function<std::string(const Request&)>;

// Handles messages until stdin ends.
inline void run(Handler handler) {
  for (std::string line; std::getline(std::cin, line);) {
    std::thread([&handler, request = Request{line}] {
      std::string type = request["type"];
      std::string fields = type == "init" || type == "topology" ? "" : handler(request);
      std::printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%s%s}}\n",
                  request["dest"].c_str(), request["src"].c_str(), type.c_str(),
                  request["msg_id"].c_str(), fields.c_str());
      std::fflush(stdout);
    }).detach();
  }
  std::_Exit(0);
}
