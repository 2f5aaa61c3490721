// Names that differ stay different, in every format that has a field for them.
#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

struct NamedCall {
  std::string process;
  std::string f;
  std::string key;
  std::string owner;
};

class ExactNames : public ScratchFolder {
 protected:
  static std::string quoted_name(const std::string& name) { return nlohmann::json(name).dump(); }

  ExitCode check_text(const std::string& name, const std::string& text) const {
    return lockstep_with({"check", "--model", "owner-mutex", file(name, text)}).code;
  }

  void expect_in_each_format(const std::vector<NamedCall>& calls, ExitCode expected) const {
    std::string json;
    std::string edn;
    std::string csv = "process,type,f,key,owner\n";
    for (const auto& [process, f, key, owner] : calls) {
      for (const char* type : {"invoke", "ok"}) {
        const nlohmann::json line{
            {"process", process}, {"type", type}, {"f", f}, {"key", key}, {"owner", owner}};
        json += line.dump() + "\n";
        edn += fmt::format("{{:process {} :type :{} :f :{} :key {} :owner {}}}\n",
                           quoted_name(process), type, f, quoted_name(key), quoted_name(owner));
        csv += fmt::format("\"{}\",{},{},\"{}\",\"{}\"\n", process, type, f, key, owner);
      }
    }
    EXPECT_EQ(check_text("calls.jsonl", json), expected) << json;
    EXPECT_EQ(check_text("calls.edn", edn), expected) << edn;
    EXPECT_EQ(check_text("calls.csv", csv), expected) << csv;
  }

  /// Two processes acquire the locks with these JSON or EDN values as their names.
  ExitCode check_keys(bool is_json, const std::string& first, const std::string& second) const {
    std::string text;
    int process = 0;
    for (const std::string& key : {first, second}) {
      ++process;
      for (const char* type : {"invoke", "ok"}) {
        text += is_json ? fmt::format(R"({{"process":{},"type":"{}","f":"acquire","key":{}}})",
                                      process, type, key)
                        : fmt::format("{{:process {} :type :{} :f :acquire :key {}}}", process,
                                      type, key);
        text += "\n";
      }
    }
    return check_text(is_json ? "keys.jsonl" : "keys.edn", text);
  }

  const std::vector<std::pair<std::string, std::string>> similar_ = {
      {"job\ta", "job\tb"}, {"job\na", "job a"}, {"<i n=1/>", "<i n=2/>"}, {"*job*", "job"},
      {"job.", "job"},      {"job ", "job"},     {"a&nbsp;b", "a b"},      {"Job", "job"},
      {"07", "7"},          {"1e1", "10"},       {"1,000", "1000"},        {"~3", "3"}};
};

TEST_F(ExactNames, SimilarLocksAreTwoLocks) {
  for (const auto& [one, other] : similar_)
    expect_in_each_format({{"1", "acquire", one, "ann"}, {"2", "acquire", other, "bob"}},
                          ExitCode::met);
}

TEST_F(ExactNames, ASimilarOwnerOrProcessCannotReleaseTheLock) {
  for (const auto& [one, other] : similar_) {
    expect_in_each_format({{"1", "acquire", "job", one}, {"2", "release", "job", other}},
                          ExitCode::violation);
    expect_in_each_format({{one, "acquire", "job", ""}, {other, "release", "job", ""}},
                          ExitCode::violation);
  }
}

TEST_F(ExactNames, CollectionsAreOneLockOnlyIfTheyAreEqual) {
  EXPECT_EQ(check_keys(true, R"(["a b","c"])", R"(["a","b c"])"), ExitCode::met);
  EXPECT_EQ(check_keys(true, R"({"user":1})", R"({"order":1})"), ExitCode::met);
  EXPECT_EQ(check_keys(true, R"({"a":1,"b":2})", R"({"b":2,"a":1})"), ExitCode::violation);
  EXPECT_EQ(check_keys(false, "[1 [2 3]]", "[[1 2] 3]"), ExitCode::met);
  EXPECT_EQ(check_keys(false, "[:job 1]", "[:job, 1]"), ExitCode::violation);
}

TEST_F(ExactNames, ANumberBeyond64BitsKeepsItsDigits) {
  EXPECT_EQ(check_keys(true, "100000000000000000000001", "100000000000000000000002"),
            ExitCode::met);
  EXPECT_EQ(check_keys(true, "100000000000000000000001", "100000000000000000000001"),
            ExitCode::violation);
}

TEST_F(ExactNames, TheFieldsOfALogNameDifferentLocksAndOwners) {
  const auto check_log = [&](const std::string& key, const std::string& other_key,
                             const std::string& owner, const std::string& other_owner) {
    std::string text;
    for (const int second : {1, 2, 3, 4}) {
      const bool is_first = second % 2 == 1;
      const nlohmann::json line{{"time", fmt::format("2026-12-04T10:15:0{}.125Z", second)},
                                {"msg", second < 3 ? "acquired lock" : "released lock"},
                                {"lock", is_first ? key : other_key},
                                {"owner", is_first ? owner : other_owner}};
      text += line.dump() + "\n";
    }
    return lockstep_with({"check", file("app.log", text)}).code;
  };
  for (const auto& [one, other] : similar_) {
    EXPECT_EQ(check_log(one, other, "ann", "bob"), ExitCode::met) << one;
    EXPECT_EQ(check_log("orders", "orders", one, other), ExitCode::violation) << one;
  }
}

TEST_F(ExactNames, ALogIsFoundAtAnyDepthOfADirectory) {
  const std::string deep = "logs/a/b/c/d/e/f/g/h/i/j";
  std::filesystem::create_directories(path(deep));
  file("logs/web-1.log", "10:15:01.100 acquired lock job\n10:15:03.100 released lock job\n");
  file(deep + "/web-2.log", "10:15:02.200 acquired lock job\n10:15:04.200 released lock job\n");
  EXPECT_EQ(lockstep_with({"check", path("logs")}).code, ExitCode::violation);
}

}  // namespace
}  // namespace lockstep
