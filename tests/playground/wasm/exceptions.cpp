// Throws and catches in every way that Lockstep does. exceptions.sh checks that the output is the
// same natively and on WebAssembly, which uses playground/wasm/exceptions.cpp.
#include <cstdio>
#include <exception>
#include <stdexcept>
#include <string>

namespace {

struct DestructorLog {
  explicit DestructorLog(const char* what) : name(what) {}
  DestructorLog(const DestructorLog&) = delete;
  DestructorLog& operator=(const DestructorLog&) = delete;
  ~DestructorLog() { std::printf("~%s ", name); }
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
  const DestructorLog log("inner");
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
    const DestructorLog log("outer");
    inner(what);
  } catch (const std::string& text) {
    std::printf("%s ", text.c_str());
  } catch (const std::logic_error& error) {
    std::printf("%s, rethrown ", error.what());
    throw;
  } catch (const Second& base) {  // a base class at a nonzero offset
    std::printf("second base: %d ", base.two);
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
      std::printf("and again: %s, uncaught: %d\n", again.what(), std::uncaught_exceptions());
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
      std::printf("returned\n");
    } catch (const std::exception& error) {
      std::printf("%s\n", error.what());
    } catch (...) {
      std::printf("something else\n");
    }
  }
  keep_and_throw_later();
}
