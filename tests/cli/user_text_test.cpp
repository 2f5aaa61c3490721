// Text from the user never becomes a command or a line of its own, and messages use its names.
#include "cli/support/workflow_filter.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class UserText : public ScratchFolder {
 protected:
  std::string check_says(const std::string& text, std::vector<std::string> flags = {}) const {
    flags.insert(flags.begin(), {"check", file("input", text)});
    const Ran ran = lockstep_with(flags);
    return ran.out + ran.err;
  }

  static std::string json_log(const std::vector<std::string>& fields) {
    std::string text;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      text += R"({"ts":"2026-12-04T10:15:0)" + std::to_string(i) + "Z\"," + fields[i] + "}\n";
    }
    return text;
  }
};

TEST_F(UserText, InAPathIsNeverPrintedRaw) {
  const std::string odd = "\n::error::\x1b[2J";
  const std::string run = path("run" + odd);
  const std::string campaign = path("campaign" + odd);
  const std::string log = file("log" + odd,
                               "2026-12-04 10:15:02 INFO [w-1] acquired lock orders\n"
                               "2026-12-04 10:15:03 INFO [w-2] acquired lock orders\n"
                               "2026-12-04 10:15:04 INFO [w-1] released lock orders\n");
  const std::string out = path("out" + odd);
  const std::vector<std::vector<std::string>> commands = {
      {"run", "write-after-pause", "-o", run},
      {"replay", run, "-o", out},
      {"shrink", run, "-o", out},
      {"odds", run, "--futures", "1", "-o", out},
      {"sweep", run + "/scenario.toml", "-n", "2", "--campaign", campaign, "-o", out},
      {"campaign", campaign, "-o", out},
      {"merge", path("merged" + odd), campaign},
      {"check", log, "-o", out},
      {"lesson", "the-pause-and-the-late-write", "-o", out},
      {"demo", "-o", out},
      {"new", "program", "mine", "-o", path("new" + odd)},
      {"check", path("absent" + odd)},
      {"run", "redis-setpx", "--set", odd},
      {"run", odd},
      {odd}};
  for (const std::vector<std::string>& command : commands) {
    const Ran ran = lockstep_with(command);
    const std::string all = ran.out + ran.err;
    EXPECT_THAT(all, HasSubstr("::error::")) << command.front();
    // Messages use C escapes, and suggested commands use the shell's octal escapes.
    const std::size_t escaped = count_occurrences(all, "\\n::error::\\x1b[2J") +
                                count_occurrences(all, "\\012::error::\\033[2J");
    EXPECT_EQ(count_occurrences(all, "::error::"), escaped) << all;
    EXPECT_EQ(count_occurrences(all, "[2J"), escaped) << all;
  }
}

TEST_F(UserText, InAHistoryIsNeverPrintedRaw) {
  std::string history = "{\"format\":\"lockstep-history\",\"schema_version\":1}\n";
  for (const char* event : {R"("process":1,"type":"invoke")", R"("process":1,"type":"ok")",
                            R"("process":2,"type":"invoke")", R"("process":2,"type":"ok")"}) {
    history += std::string("{") + event + R"(,"f":"acquire","key":"k\n::error::"})" + "\n";
  }
  const std::string text = check_says(history, {"--model", "owner-mutex"});
  EXPECT_THAT(text, HasSubstr("k\\n::error::"));
  EXPECT_EQ(count_occurrences(text, "::error::"), count_occurrences(text, "k\\n::error::"));
}

TEST(WorkflowFilter, DefusesCommandsAtTheStartOfALineUnlessItIsBypassed) {
  std::stringbuf target;
  WorkflowFilter filter(&target);
  std::ostream out(&filter);
  out << "::error::a\n  :" << ":warning::b\nstd::c\n";
  std::ostream(WorkflowFilter::bypass(out)) << "::error::own\n";
  EXPECT_EQ(target.str(), ": :error::a\n  : :warning::b\nstd::c\n::error::own\n");
}

TEST_F(UserText, IsQuotedInEveryAdviceToAddAWord) {
  EXPECT_THAT(check_says(json_log({R"("host":"a","msg":"acquired lock","lock":"it's")",
                                   R"("host":"b","msg":"acquired lock")",
                                   R"("host":"a","msg":"released lock","lock":"it's")",
                                   R"("host":"b","msg":"released lock")"})),
              HasSubstr(R"(--word 'lock acquired=acquired lock it'\''s')"));
  EXPECT_THAT(check_says(json_log({R"("host":"a","msg":"acquired lock","lock":"a'b")",
                                   R"("host":"b","msg":"acquired lock","lock":"A'B")"})),
              HasSubstr(R"(--word 'A'\''B=a'\''b')"));
  EXPECT_THAT(check_says("process,type,f,key\n1,invoke,acquire,A's\n1,ok,acquire,a's\n"),
              HasSubstr(R"(--word 'A'\''s=a'\''s')"));
  EXPECT_THAT(check_says("process,type,f\n1,invoke,acquire\n1,that's odd,acquire\n"),
              HasSubstr(R"(--word 'that'\''s odd=ok')"));
}

TEST_F(UserText, NamesTheProcessInAnError) {
  EXPECT_THAT(check_says("process,type,f\nalpha,invoke,acquire\nalpha,ok,release\n"),
              HasSubstr("error: alpha gets \"ok\""));
  EXPECT_THAT(check_says("process,type,f\nalpha,invoke,acquire\nalpha,invoke,acquire\n"),
              HasSubstr("error: alpha calls acquire"));
}

TEST_F(UserText, ThatLacksAColumnOfAHistoryGetsThatColumnNamed) {
  EXPECT_THAT(check_says("type,f,key\ninvoke,acquire,k\nok,acquire,k\n"),
              HasSubstr("the column \"process\" is missing"));
  EXPECT_THAT(check_says("Export\n\nWorker;Type\na;invoke\n"),
              HasSubstr("the column \"f\" is missing"));
}

}  // namespace
}  // namespace lockstep
