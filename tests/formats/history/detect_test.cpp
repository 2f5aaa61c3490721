#include "formats/history/detect.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "formats/history/jsonl.hpp"
#include "formats/history/proto.hpp"
#include "tests/formats/golden_messages.hpp"

namespace lockstep {
namespace {

const History history = {
    Op{.process = 0, .type = OpType::invoke, .f = "acquire", .key = "lock-1"},
    Op{.index = 1, .process = 0, .type = OpType::ok, .f = "acquire", .key = "lock-1"}};

std::string error_of(const FileResult<HistoryFile>& file) {
  return file ? "" : to_text(file.error().at) + " " + file.error().text;
}

std::string read_error(std::string_view text) {
  return error_of(read_history(text));
}

/// A file that is gone when the test ends.
struct ScratchFile {
  explicit ScratchFile(const std::string& name)
      : path(std::filesystem::path(testing::TempDir()) / name) {}
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;
  ~ScratchFile() { std::filesystem::remove(path); }
  std::filesystem::path path;
};

TEST(Detect, TheContentSaysWhichFormatItIs) {
  for (const std::string& text :
       {write_history_jsonl(history), write_history_edn(history), write_history_proto(history)}) {
    const FileResult<HistoryFile> file = read_history(text);
    ASSERT_TRUE(file) << error_of(file);
    EXPECT_EQ(file->history, history);
  }
}

TEST(Detect, NonsenseIsRefusedAtItsFirstByte) {
  GoldenMessages messages;
  messages.expect_error_at("2:3", read_error("\n  hello"));
  messages.expect_error_at("1:1", read_error(""));
  messages.expect_error_at("1:1", read_error(std::string(100, '\0')));
  messages.expect_error_at("1:1", read_error("[]"));
}

TEST(Detect, AReplyBeforeItsCallIsRefusedAtItsPlace) {
  GoldenMessages messages;
  messages.expect_error_at("1:2", read_error("[{:process 2, :type :ok, :f :acquire}\n"
                                             " {:process 2, :type :invoke, :f :acquire}]"));
}

TEST(Detect, AReplyToAnotherCallIsRefused) {
  GoldenMessages messages;
  messages.expect_error_at("2:1", read_error("{:process 2, :type :invoke, :f :acquire}\n"
                                             "{:process 2, :type :ok, :f :release}"));
}

TEST(Detect, TwoCallsAtOnceAreRefused) {
  GoldenMessages messages;
  messages.expect_error_at("2:1", read_error("{:process 2, :type :invoke, :f :acquire}\n"
                                             "{:process 2, :type :invoke, :f :release}"));
}

TEST(Detect, FilesThatCannotBeReadAreNamed) {
  GoldenMessages messages;
  messages.expect_error_at("", error_of(read_history_file("/nowhere/at/all")));
  messages.expect_error_at("", error_of(read_history_file(testing::TempDir())));
}

TEST(Detect, ALargeFileOfNonsenseIsNotReadToItsEnd) {
  GoldenMessages messages;
  const ScratchFile file("lockstep-nonsense");
  std::ofstream(file.path) << "\x07";
  std::filesystem::resize_file(file.path, 100'000'000);  // sparse
  std::size_t asked = 0;
  const auto content = read_file(file.path, [&](std::string_view beginning) {
    asked += beginning.size();
    return FileResult<void>(misread(Place{1, 1, 0}, "nonsense"));
  });
  EXPECT_FALSE(content);
  EXPECT_EQ(asked, 65536u);
  messages.expect_error_at("1:1", error_of(read_history_file(file.path)));
}

TEST(Detect, MoreThanTheLimitIsRefusedUnread) {
  GoldenMessages messages;
  const ScratchFile file("lockstep-huge");
  std::ofstream(file.path) << "[";
  std::filesystem::resize_file(file.path, largest_file + 1);
  messages.expect_error_at("", error_of(read_history_file(file.path)));
}

}  // namespace
}  // namespace lockstep
