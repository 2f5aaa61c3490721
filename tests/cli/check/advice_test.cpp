// If a log lacks a pattern, the result is undecided, and the printed command decides it.
#include <wordexp.h>

#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

struct Wording {
  std::string name;
  std::vector<std::string> begin;  // the lines with which a hold begins, a second apart
  std::vector<std::string> end;
};

class CheckAdvice : public ScratchFolder, public testing::WithParamInterface<Wording> {
 protected:
  std::string log_of(const std::string& host, int from, int to) {
    std::string text;
    for (auto [second, lines] : {std::pair(from, GetParam().begin), {to, GetParam().end}}) {
      for (const std::string& line : lines) {
        text += "2026-12-04 10:15:" + std::to_string(second++) + ".100 INFO [main] " + line + "\n";
      }
    }
    return file(host + " 1.log", text + "2026-12-04 10:16:00.000 INFO [main] idle\n");
  }

  /// Runs the suggested command as a shell would split it.
  static Ran paste(const std::string& output) {
    const std::string command = substrings_between(output, "correctly, run:\n", "\n").at(0);
    wordexp_t split{};
    EXPECT_EQ(::wordexp(command.c_str(), &split, WRDE_NOCMD), 0) << output;
    const std::vector<std::string> words(split.we_wordv + 1, split.we_wordv + split.we_wordc);
    ::wordfree(&split);
    return lockstep_with(words);
  }
};

TEST_P(CheckAdvice, GivesTheRightResultWhenItIsPasted) {
  for (const auto& [second_begins, right] :
       {std::pair(20, ExitCode::violation), {40, ExitCode::met}}) {
    const Ran first = lockstep_with({"check", log_of("a", 10, 30), log_of("b", second_begins, 50)});
    ASSERT_EQ(first.code, ExitCode::undecided) << first.out << first.err;
    const Ran pasted = paste(first.out);
    EXPECT_EQ(pasted.code, right) << first.out << pasted.out << pasted.err;
  }
}

INSTANTIATE_TEST_SUITE_P(
    For, CheckAdvice,
    testing::Values(
        Wording{"UnknownRelease", {"acquired lock mail"}, {"lock mail is history"}},
        Wording{"UnknownTake", {"lock mail is mine for 3 batches"}, {"released lock mail"}},
        Wording{"BothUnknown", {"lock 'mail' pinned"}, {"lock 'mail' unpinned"}},
        Wording{"Chatter",
                {"started lock service", "acquired lock mail", "the lock's {owner} is $(me) *"},
                {"released lock mail"}},
        Wording{"ChatterAndUnknownRelease",
                {"acquired lock mail", "lock mail looks fine", "lock mail looks fine"},
                {"lock mail is history"}},
        Wording{"SecondLineAboutTheTake",
                {"acquired lock mail", "got lock mail, working"},
                {"released lock mail"}},
        Wording{"VerbBeforeTheAttempt",
                {"acquire lock mail", "acquired lock mail"},
                {"released lock mail"}},
        Wording{"Claims", {"I am the leader"}, {"I am no longer the leader"}},
        Wording{
            "Remark", {"acquired lock mail (previous holder timed out)"}, {"released lock mail"}},
        Wording{"Leadership",
                {"monitoring leadership", "cluster leadership acquired"},
                {"leadership is gone"}}),
    [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace lockstep
