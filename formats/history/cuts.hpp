#pragma once
// Where a history that is still being written can be cut: behind whole lines, rows or operations.

#include <cstddef>
#include <string_view>
#include <variant>

namespace lockstep {

/// Of a format in which every line stands for itself.
class LineCuts {
 public:
  /// Behind the last place of this text where it can be cut; 0 where there is none. The next text
  /// follows it.
  std::size_t last_in(std::string_view text) { return text.rfind('\n') + 1; }
};

/// The last place behind which `cuts` cut, looked for byte by byte.
template <class Cuts>
std::size_t last_cut(Cuts& cuts, std::string_view text) {
  std::size_t last = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (cuts.cuts_behind(text[i])) last = i + 1;
  }
  return last;
}

/// Of a CSV: ends of lines outside quotes.
class CsvCuts {
 public:
  explicit CsvCuts(char separator = ',') : separator_(separator) {}

  bool cuts_behind(char c) {
    if (quoted_) {
      quoted_ = c != '"';
      closed_ = !quoted_;
    } else {
      const bool begins = last_ == separator_ || last_ == '\n';
      quoted_ = c == '"' && (begins || closed_);  // of two quotes the second opens again
      closed_ = false;
    }
    if (c != ' ') last_ = c;
    return c == '\n' && !quoted_;
  }
  std::size_t last_in(std::string_view text) {
    const std::size_t last = text.find_last_not_of(' ');
    const bool plain = !quoted_ && !closed_ && text.find('"') == std::string_view::npos;
    if (!plain || last == std::string_view::npos) return last_cut(*this, text);
    last_ = text[last];
    return text.rfind('\n') + 1;
  }

 private:
  char separator_;
  bool quoted_ = false;
  bool closed_ = false;  // just now
  char last_ = '\n';
};

/// Of EDN: ends of lines behind an operation, which is a map, or behind the vector of them all.
class EdnCuts {
 public:
  explicit EdnCuts(bool enclosed) : outside_(enclosed ? 1 : 0) {}

  bool cuts_behind(char c) {
    const bool blank = c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == ',';
    if (state_ == State::comment) {
      if (c == '\n') state_ = State::plain;
    } else if (state_ == State::text) {
      if (c == '\\') state_ = State::escape;
      if (c == '"') state_ = State::plain;
    } else if (state_ == State::escape) {
      state_ = State::text;
    } else if (state_ == State::character) {
      state_ = State::plain;
    } else {
      pass(c);
      if (!blank && state_ != State::comment) last_ = c;
    }
    if (c != '\n' || state_ != State::plain) return false;
    return (depth_ == outside_ && last_ == '}') || closed();
  }
  std::size_t last_in(std::string_view text) { return last_cut(*this, text); }
  /// The vector has ended.
  bool closed() const { return outside_ == 1 && depth_ == 0 && last_ == ']'; }

 private:
  enum class State { plain, comment, text, escape, character };

  void pass(char c) {
    if (c == ';') state_ = State::comment;
    if (c == '"') state_ = State::text;
    if (c == '\\') state_ = State::character;
    if (c == '{' || c == '[' || c == '(') ++depth_;
    if (c == '}' || c == ']' || c == ')') --depth_;
  }

  int outside_;  // the depth at which operations stand
  int depth_ = 0;
  State state_ = State::plain;
  char last_ = 0;  // that is no blank and in no comment
};

using HistoryCuts = std::variant<LineCuts, CsvCuts, EdnCuts>;

}  // namespace lockstep
