#include "formats/history/parts.hpp"

#include <algorithm>

#include "formats/history/op_words.hpp"

namespace lockstep {
namespace {

constexpr std::size_t piece_size = std::size_t{4} << 20;

/// Blanks in the place of what makes a list of lines: every event stays where it was.
void blank_list(std::string& lines) {
  for (std::size_t end = lines.find('\n'); end != std::string::npos;
       end = lines.find('\n', end + 1)) {
    if (end > 0 && lines[end - 1] == ',') lines[end - 1] = ' ';
    if (end > 0 && (end == 1 || lines[end - 2] == '\n') &&
        (lines[end - 1] == '[' || lines[end - 1] == ']')) {
      lines[end - 1] = ' ';
    }
  }
}

}  // namespace

HistoryParts::HistoryParts(const std::string& path, std::size_t events)
    : in_(path, std::ios::binary), events_(events) {
  std::string beginning(4096, '\0');
  in_.read(beginning.data(), static_cast<std::streamsize>(beginning.size()));
  beginning.resize(static_cast<std::size_t>(in_.gcount()));
  listed_ = can_be_lines(beginning);
  in_.clear();
  in_.seekg(0);
}

bool HistoryParts::can_be_lines(std::string_view beginning) {
  return beginning.starts_with("[\n{\"") &&
         beginning.substr(0, beginning.find('\n', 2)).ends_with("},");
}

FileResult<void> HistoryParts::read_on() {
  std::string piece(piece_size, '\0');
  in_.read(piece.data(), static_cast<std::streamsize>(piece.size()));
  piece.resize(static_cast<std::size_t>(in_.gcount()));
  over_ = piece.empty();
  if (std::string rest; listed_ && std::getline(in_, rest)) piece += rest + "\n";
  if (listed_) blank_list(piece);
  if (FileResult<void> read = over_ ? stream_.end() : stream_.add(piece); !read) return read;
  const History& history = stream_.file().history;
  for (; followed_ < history.size(); ++followed_) {
    if (!follow(history[followed_], followed_ + 1)) {
      return misread(stream_.file().places[followed_], "this history can't be read in parts");
    }
  }
  return {};
}

std::int64_t HistoryParts::change_by(const Op& op) {
  const auto [act, is_new] = acts_.try_emplace(op.f, 0);
  if (is_new) {
    const std::string_view meant = lock_act_meant(op.f);
    act->second = meant == "acquire" ? 1 : meant == "release" ? -1 : 0;
  }
  return act->second;
}

/// False where it can't be told any more when a lock is free.
bool HistoryParts::follow(const Op& op, std::size_t place) {
  if (op.process == nemesis_process || op.type == OpType::info) return false;
  if (op.time < last_) return false;
  last_ = op.time;
  const std::int64_t change = change_by(op);
  if (change == 0) return false;
  if (op.type == OpType::invoke) {
    called_ = true;
    if (change < 0 && locks_[op.key].holds == 0) return false;
    return calls_.emplace(op.process, op.key).second && !orphans_;
  }
  const auto call = calls_.find(op.process);
  orphans_ = orphans_ || call == calls_.end();
  if (orphans_ && called_) return false;
  if (call != calls_.end() && call->second != op.key) return false;
  Lock& lock = locks_[op.key];
  if (call != calls_.end()) calls_.erase(call);
  const bool refused = std::holds_alternative<std::string>(op.value.held);  // tryLock: "false"
  if (refused) return false;
  if (op.type == OpType::ok) lock.holds += change;
  if (lock.holds == 0) lock.free_until = place;
  return lock.holds >= 0;
}

/// A lock that nobody got yet is in no part.
std::size_t HistoryParts::free_until(const std::string& lock) const {
  const auto known = locks_.find(lock);
  return known == locks_.end() ? 0 : known->second.free_until;
}

/// The calls that have their reply behind the point where their lock was last free, or none yet.
std::vector<bool> HistoryParts::waiting_calls() {
  const History& history = stream_.file().history;
  std::vector<bool> waits(history.size());
  std::unordered_map<std::int64_t, std::size_t> open;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].type == OpType::invoke) {
      open[history[i].process] = i;
    } else if (const auto call = open.find(history[i].process); call != open.end()) {
      waits[call->second] = i >= free_until(history[i].key);
      open.erase(call);
    }
  }
  for (const auto& [process, call] : open) waits[call] = true;
  return waits;
}

/// What each lock did up to when it was last free; the rest stays.
HistoryFile HistoryParts::take(bool all) {
  HistoryFile& file = stream_.file();
  HistoryFile part;
  part.notes = file.notes;
  part.east = file.east;
  if (all) {
    part.history = std::move(file.history);
    part.places = std::move(file.places);
    file.history.clear();
    file.places.clear();
    return part;
  }
  part.history.reserve(file.history.size());
  part.places.reserve(file.history.size());
  const std::vector<bool> waits = waiting_calls();
  std::size_t kept = 0;
  for (std::size_t i = 0; i < file.history.size(); ++i) {
    if (!waits[i] && i < free_until(file.history[i].key)) {
      part.history.push_back(std::move(file.history[i]));
      part.places.push_back(file.places[i]);
    } else {
      file.places[kept] = file.places[i];
      if (kept != i) file.history[kept] = std::move(file.history[i]);
      ++kept;
    }
  }
  file.history.resize(kept);
  file.places.resize(kept);
  followed_ = kept;
  std::erase_if(locks_, [](const auto& one) { return one.second.holds == 0; });
  for (auto& [name, lock] : locks_) lock.free_until = 0;
  return part;
}

FileResult<std::optional<HistoryFile>> HistoryParts::next() {
  std::size_t wanted = events_;
  while (!over_) {
    if (FileResult<void> read = read_on(); !read) return misread(read.error());
    if (over_ || stream_.file().history.size() < wanted) continue;
    HistoryFile part = take(false);
    if (!part.history.empty()) return std::optional(std::move(part));
    wanted = 2 * stream_.file().history.size();  // a lock that is held for very long
  }
  if (stream_.file().history.empty()) return std::optional<HistoryFile>();
  return std::optional(take(true));
}

}  // namespace lockstep
