// Throws and catches in every way that the sources do. What it prints is to be the same on
// WebAssembly, where exceptions are our own (playground/wasm/exceptions.cpp), as it is here.
#include <cstdio>
#include <exception>
#include <stdexcept>
#include <string>

namespace {

struct Told {
  explicit Told(const char* what) : name(what) {}
  Told(const Told&) = delete;
  Told& operator=(const Told&) = delete;
  ~Told() { std::printf("~%s ", name); }
  const char* name;
};

struct First {
  virtual ~First() = default;
  int one = 1;
};
struct Second {
  virtual ~Second() = default;
  int two = 2;
};
struct Both : First, Second {};

[[gnu::noinline]] void inner(int what) {
  const Told told("inner");
  switch (what) {
    case 0: throw std::invalid_argument("a logic_error");
    case 1: throw std::string("a string");
    case 2: throw 42;
    case 3: throw Both();
    case 4: throw std::runtime_error("a runtime_error");
    default: return;
  }
}

[[gnu::noinline]] void outer(int what) {
  try {
    const Told told("outer");
    inner(what);
  } catch (const std::string& text) {
    std::printf("%s ", text.c_str());
  } catch (const std::logic_error& error) {
    std::printf("%s, thrown again ", error.what());
    throw;
  } catch (const Second& base) {  // which does not begin where the object does
    std::printf("the second base of it: %d ", base.two);
  }
}

void keep_and_throw_later() {
  std::exception_ptr kept;
  try {
    inner(4);
  } catch (...) {
    kept = std::current_exception();
  }
  try {
    std::rethrow_exception(kept);
  } catch (const std::runtime_error& first) {
    try {
      std::rethrow_exception(kept);
    } catch (const std::exception& second) {
      std::printf("%s within itself: %s\n", first.what(), second.what());
    }
    try {
      throw;
    } catch (const std::exception& again) {
      std::printf("and again: %s, in the air: %d\n", again.what(), std::uncaught_exceptions());
    }
  }
  try {
    std::rethrow_exception(std::make_exception_ptr(std::string("made")));
  } catch (const std::string& text) {
    std::printf("%s\n", text.c_str());
  }
}

}  // namespace

int main() {
  for (int what = 0; what < 6; ++what) {
    try {
      outer(what);
      std::printf("went on\n");
    } catch (const std::exception& error) {
      std::printf("%s\n", error.what());
    } catch (...) {
      std::printf("something else\n");
    }
  }
  keep_and_throw_later();
}
