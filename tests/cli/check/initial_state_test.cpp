// `lockstep check --initial` on histories whose replies do not repeat the fields of their calls.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

class CheckInitialState : public ScratchFolder {
 protected:
  void expect_to_need_initial_state(const std::string& model, const std::string& history) {
    const std::string name = file("history.jsonl", history);
    const Ran plain = lockstep_with({"check", name, "--model", model});
    EXPECT_EQ(plain.code, ExitCode::violation);
    EXPECT_THAT(plain.out, testing::HasSubstr("--initial unknown"));
    const Ran ran = lockstep_with({"check", name, "--model", model, "--initial", "unknown"});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
  }
};

TEST_F(CheckInitialState, TheFirstHolderIsFoundIfOnlyCallsNameOwnersAndKeys) {
  expect_to_need_initial_state("owner-mutex", R"(
{"process":0,"type":"invoke","f":"release","owner":"a","key":"k"}
{"process":0,"type":"ok","f":"release"}
{"process":0,"type":"invoke","f":"acquire","owner":"b","key":"k"}
{"process":0,"type":"ok","f":"acquire"}
{"process":1,"type":"invoke","f":"release","owner":"b","key":"k"}
{"process":1,"type":"ok","f":"release"}
)");
}

TEST_F(CheckInitialState, TheFirstValueIsFoundIfOnlyCallsNameKeysAndArguments) {
  expect_to_need_initial_state("cas-register", R"(
{"process":0,"type":"invoke","f":"cas","key":"k","value":[4,5]}
{"process":0,"type":"ok","f":"cas"}
{"process":0,"type":"invoke","f":"read","key":"k"}
{"process":0,"type":"ok","f":"read","value":5}
)");
}

TEST_F(CheckInitialState, TheOwnerOfAReplyCountsIfItsCallNamesAnother) {
  expect_to_need_initial_state("owner-mutex", R"(
{"process":0,"type":"invoke","f":"acquire","owner":"a"}
{"process":1,"type":"invoke","f":"release","owner":"a"}
{"process":1,"type":"ok","f":"release"}
{"process":0,"type":"ok","f":"acquire","owner":"b"}
)");
}

TEST_F(CheckInitialState, AReleaseByAnotherProcessOfTheOwnerGetsNoHint) {
  const Ran ran = lockstep_with({"check", "--model", "fenced-mutex", file("history.jsonl", R"(
{"process":0,"type":"invoke","f":"acquire","owner":"a"}
{"process":1,"type":"invoke","f":"release","owner":"a"}
{"process":1,"type":"ok","f":"release"}
{"process":2,"type":"invoke","f":"acquire"}
{"process":2,"type":"ok","f":"acquire","token":2}
{"process":0,"type":"ok","f":"acquire","token":3}
)")});
  EXPECT_EQ(ran.code, ExitCode::violation);
  EXPECT_THAT(ran.out, testing::Not(testing::HasSubstr("--initial")));
}

}  // namespace
}  // namespace lockstep
