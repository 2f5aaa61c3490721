#include "formats/logs/line_pattern.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

bool is_gap(char c) {
  return c == ' ' || c == '\t';
}

bool is_name_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

/// "release: ...": what the lines tell, taken off the text.
std::optional<LockAct> act_before(std::string_view& text) {
  constexpr auto acts =
      std::to_array<std::pair<std::string_view, LockAct>>({{"take:", LockAct::takes},
                                                           {"release:", LockAct::lets_go},
                                                           {"ask:", LockAct::asks},
                                                           {"refuse:", LockAct::refused}});
  for (const auto& [name, act] : acts) {
    if (!text.starts_with(name)) continue;
    text.remove_prefix(name.size());
    text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
    return act;
  }
  return std::nullopt;
}

}  // namespace

/// Tries the pieces one after the other. What failed once is not tried again, so that a line costs
/// no more than its length times the pieces.
class LinePattern::Match {
 public:
  Match(const std::vector<Piece>& pieces, std::string_view line)
      : pieces_(pieces), line_(line), failed_(pieces.size() * (line.size() + 1)) {}

  std::optional<Told> found() {
    for (std::size_t at = 0; at <= line_.size(); ++at) {
      if (matches(0, at)) return std::move(told_);
    }
    return std::nullopt;
  }

 private:
  bool matches(std::size_t piece, std::size_t at) {
    if (piece == pieces_.size()) return true;
    const std::size_t place = piece * (line_.size() + 1) + at;
    if (failed_[place]) return false;
    if (tries(piece, at)) return true;
    failed_[place] = true;
    return false;
  }

  bool tries(std::size_t piece, std::size_t at) {
    const Piece& one = pieces_[piece];
    switch (one.kind) {
      case Kind::text:
        return line_.substr(at).starts_with(one.text) && matches(piece + 1, at + one.text.size());
      case Kind::blanks: {
        const std::size_t end = std::min(line_.find_first_not_of(" \t", at), line_.size());
        return (end > at || at == 0 || is_gap(line_[at - 1])) && matches(piece + 1, end);
      }
      case Kind::anything:
        for (std::size_t end = at; end <= line_.size(); ++end) {
          if (matches(piece + 1, end)) return true;
        }
        return false;
      case Kind::time: {
        const std::optional<ClockText> time = read_clock(line_.substr(at));
        if (!time || !matches(piece + 1, at + time->length)) return false;
        told_.event.time = WorldTime(Duration(time->ns));
        told_.event.open = time->open;
        told_.east = time->east;
        return true;
      }
      case Kind::act: {
        std::size_t end = at;
        while (end < line_.size() && is_name_letter(line_[end])) ++end;
        const auto act = lock_act_named(line_.substr(at, end - at));
        const bool begins = at == 0 || !is_name_letter(line_[at - 1]);
        if (!begins || !act || !matches(piece + 1, end)) return false;
        told_.event.act = *act;
        return true;
      }
      default: return name(piece, at);
    }
  }

  /// Up to what the pattern has behind it; else up to the next blank.
  bool name(std::size_t piece, std::size_t at) {
    const bool bounded = piece + 1 < pieces_.size() && pieces_[piece + 1].kind == Kind::text;
    const bool enclosed =
        bounded && at > 0 &&
        std::string_view("\"'`([{<").find(line_[at - 1]) != std::string_view::npos;
    for (std::size_t end = at; end < line_.size();) {
      if (is_gap(line_[end]) && !enclosed) break;
      ++end;
      if (bounded && matches(piece + 1, end)) return take(pieces_[piece].kind, at, end);
    }
    if (bounded) return false;
    std::size_t end = std::min(line_.find_first_of(" \t", at), line_.size());
    const std::size_t whole = end;
    while (end > at && std::string_view(",;.").find(line_[end - 1]) != std::string_view::npos)
      --end;
    return end > at && matches(piece + 1, whole) && take(pieces_[piece].kind, at, end);
  }

  bool take(Kind kind, std::size_t begin, std::size_t end) {
    const std::string_view text = line_.substr(begin, end - begin);
    if (kind == Kind::host) told_.event.host = text;
    if (kind == Kind::who) told_.event.who = text;
    if (kind == Kind::key) told_.event.key = text;
    if (kind != Kind::token) return true;
    return std::from_chars(text.data(), text.data() + text.size(), told_.event.token).ec ==
           std::errc();
  }

  const std::vector<Piece>& pieces_;
  std::string_view line_;
  std::vector<bool> failed_;
  Told told_;
};

tl::expected<LinePattern, std::string> LinePattern::parse(std::string_view text) {
  constexpr auto names = std::to_array<std::pair<std::string_view, Kind>>({{"{time}", Kind::time},
                                                                           {"{host}", Kind::host},
                                                                           {"{who}", Kind::who},
                                                                           {"{key}", Kind::key},
                                                                           {"{token}", Kind::token},
                                                                           {"{act}", Kind::act}});
  if (text.size() > 1000)
    return tl::unexpected(std::string("a pattern has at most 1000 characters"));
  LinePattern pattern;
  pattern.act_ = act_before(text);
  bool named = pattern.act_.has_value();
  const auto add = [&](char c) {
    if (pattern.pieces_.empty() || pattern.pieces_.back().kind != Kind::text) {
      pattern.pieces_.push_back({Kind::text});
    }
    pattern.pieces_.back().text += c;
  };
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view rest = text.substr(at);
    const auto* name = std::find_if(names.begin(), names.end(),
                                    [&](const auto& one) { return rest.starts_with(one.first); });
    if (name != names.end()) {
      pattern.pieces_.push_back({name->second});
      named = named || name->second == Kind::act;
      at += name->first.size();
    } else if (rest.starts_with(".*")) {
      pattern.pieces_.push_back({Kind::anything});
      at += 2;
    } else if (is_gap(rest[0])) {
      pattern.pieces_.push_back({Kind::blanks});
      at += std::min(rest.find_first_not_of(" \t"), rest.size());
    } else if (rest[0] == '{' && rest.find('}') != std::string_view::npos &&
               is_name_letter(rest[1]) && rest.find_first_of(" \":") > rest.find('}')) {
      return tl::unexpected(fmt::format(
          "{} is not known: there are {{time}}, {{host}}, {{who}}, {{key}}, {{token}} and {{act}}",
          rest.substr(0, rest.find('}') + 1)));
    } else {
      if (rest[0] == '\\' && rest.size() > 1) ++at;
      add(text[at++]);
    }
  }
  if (!named) {
    std::string words;
    for (const Piece& piece : pattern.pieces_) words += piece.kind == Kind::text ? piece.text : " ";
    pattern.act_ = lock_act_named(words);
    if (!pattern.act_) {
      return tl::unexpected(
          std::string("the pattern does not say what its lines tell; begin it with take: or "
                      "release:, or have {act} where the word stands"));
    }
  }
  return pattern;
}

std::optional<LinePattern::Told> LinePattern::read(const PlacedText& line) const {
  if (pieces_.empty()) return std::nullopt;
  std::optional<Told> told = Match(pieces_, line.text).found();
  if (!told) return std::nullopt;
  if (act_) told->event.act = *act_;
  told->event.at = line.at;
  return told;
}

std::optional<LinePattern> LinePattern::for_any_act() const {
  LinePattern wider = *this;
  for (const bool noun : {false, true}) {  // "lock acquired" says it in its second word
    for (Piece& piece : wider.pieces_) {
      const bool word = piece.kind == Kind::text &&
                        std::all_of(piece.text.begin(), piece.text.end(), is_name_letter) &&
                        (lock_word(piece.text) == LockWord::lock) == noun &&
                        lock_act_named(piece.text) == act_;
      if (!word) continue;
      piece = {Kind::act};
      wider.act_.reset();
      return wider;
    }
  }
  return std::nullopt;
}

tl::expected<std::vector<LinePattern>, std::string> parse_line_patterns(
    const std::vector<std::string>& texts) {
  std::vector<LinePattern> patterns;
  for (const std::string& text : texts) {
    if (text.find_first_not_of(" \t\r") == std::string::npos || text.starts_with('#')) continue;
    auto pattern = LinePattern::parse(text);
    if (!pattern) return tl::unexpected(fmt::format("{}: {}", text, pattern.error()));
    patterns.push_back(std::move(*pattern));
  }
  const bool ends = std::any_of(patterns.begin(), patterns.end(), [](const LinePattern& pattern) {
    return !pattern.act() || *pattern.act() == LockAct::lets_go;
  });
  for (std::size_t i = 0, own = patterns.size(); i < own && !ends; ++i) {
    if (auto wider = patterns[i].for_any_act()) patterns.push_back(std::move(*wider));
  }
  return patterns;
}

}  // namespace lockstep
