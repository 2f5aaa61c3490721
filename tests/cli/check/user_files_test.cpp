// Files like those of real users, each with its expected result. The files are outside the
// repository, and the test is skipped if they are missing.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

struct UserFile {
  std::string arguments;  // after `lockstep check --model`; the last one is the file
  ExitCode code;
  std::string output_part{};  // expected in the result or in the error
};

const std::vector<UserFile>& user_files() {
  constexpr ExitCode good = ExitCode::met;
  constexpr ExitCode bad = ExitCode::violation;
  constexpr ExitCode no = ExitCode::bad_file;
  static const std::vector<UserFile> all = {
      {"owner-mutex 01-two-hosts-joined.jsonl", bad},
      {"cas-register --keyed 03-keyed.log", good},
      {"register 04-number-and-text.jsonl", good},
      {"cas-register --initial 0 05-begins-with-a-value.edn", good},
      {"cas-register --initial unknown 05-begins-with-a-value.edn", good},
      {"cas-register 05-begins-with-a-value.edn", bad, "--initial 0"},
      {"owner-mutex 06-begins-held.jsonl", bad, "--initial unknown"},
      {"owner-mutex --initial unknown 06-begins-held.jsonl", good},
      {"owner-mutex 07-try-lock-false.jsonl", good},
      {"owner-mutex 09-reply-on-another-key.jsonl", no, "orders"},
      {"lease --lease 10s 10-lease-without-times.jsonl", no, "times"},
      {"lease --lease 10s 11-lease-in-milliseconds.jsonl", good},
      {"register 12-indented-line.log", bad},
      {"owner-mutex 14-independent-keys.edn", good},
      {"register 20-jepsen.log", good},
      {"register 22-history.txt", good},
      {"register 23-error-as-text.log", ExitCode::undecided, "nothing was checked"},
      {"mutex 26-jepsen-as-json.jsonl", ExitCode::undecided, "nothing was checked"},
      {"mutex 27-bom.csv", good},
      {"mutex 27-bom.jsonl", good},
      {"mutex 28-semicolons.csv", good},
      {"mutex 28-header-case.csv", good},
      {"mutex 28-space-after-comma.csv", good},
      {"mutex 28-empty-rows.csv", good},
      {"mutex 29-column-more.csv", good, "host"},
      {"mutex 29-field-more.jsonl", good, "thread"},
      {"mutex 31-utf16.csv", good},
      {"owner-mutex 32-newest-first.csv", bad},
      {"mutex 34-one-line-per-event.jsonl", bad},
      {"cas-register --keyed --initial unknown 35-cas-of-three.edn", good},
      {"mutex 36-iso-time.jsonl", good},
      {"lease --lease 10s 40-lease-20-waiting.jsonl", bad},
      {"owner-mutex store", bad},
      {"owner-mutex logs/01-spring-redisson.log", bad, "key:orders:1400"},
      {"owner-mutex logs/03-k8s-leader.log", bad, "scheduler-0 and scheduler-1"},
      {"owner-mutex logs/05-postgres.log", good},
      {"owner-mutex logs/07-zookeeper-txn.log", good},
      {"owner-mutex logs/09-kibana.csv", bad, "10:15:02.300 to 10:15:03.000 (0.7 s)"},
      {"owner-mutex logs/11-structlog.jsonl", bad, "worker-3 and worker-9"},
  };
  return all;
}

class UserFiles : public testing::TestWithParam<UserFile> {};

TEST_P(UserFiles, GetTheExpectedResult) {
  const std::filesystem::path folder =
      std::filesystem::path(LOCKSTEP_SHARED_DIR) / "cases" / "histories";
  if (!std::filesystem::exists(folder)) GTEST_SKIP() << "absent: " << folder;
  std::vector<std::string> words = {"check", "--model"};
  std::istringstream in(GetParam().arguments);
  for (std::string word; in >> word;) words.push_back(word);
  words.back() = (folder / words.back()).string();
  const Ran ran = lockstep_with(words);
  EXPECT_EQ(ran.code, GetParam().code) << ran.out << ran.err;
  EXPECT_THAT(ran.out + ran.err, testing::HasSubstr(GetParam().output_part));
}

std::string test_name(const testing::TestParamInfo<UserFile>& one) {
  std::string name = one.param.arguments;
  for (char& c : name) c = std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
  return name;
}

INSTANTIATE_TEST_SUITE_P(Of, UserFiles, testing::ValuesIn(user_files()), test_name);

}  // namespace
}  // namespace lockstep
