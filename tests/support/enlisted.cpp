#include "tests/support/enlisted.hpp"

namespace lockstep::tests {
namespace {

class Plain : public testing::Test {
 public:
  explicit Plain(void (*body)()) : body_(body) {}
  void TestBody() override { body_(); }

 private:
  void (*body_)();
};

}  // namespace

testing::TestInfo* enlist(const char* suite, const char* name, const char* file, int line,
                          void (*body)()) {
  return testing::RegisterTest(suite, name, nullptr, nullptr, file, line,
                               [body]() -> testing::Test* { return new Plain(body); });
}

}  // namespace lockstep::tests
