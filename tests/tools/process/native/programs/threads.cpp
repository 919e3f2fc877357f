#include <chrono>
#include <cstdio>
#include <future>
#include <random>
#include <thread>
#include <x86intrin.h>

int main() {
  auto late = std::async(std::launch::async, [] {
    std::this_thread::sleep_for(std::chrono::minutes(1));
    return std::random_device()();
  });
  std::printf("%u %llu %p\n", late.get(), __rdtsc(), (void *)&late);
}
