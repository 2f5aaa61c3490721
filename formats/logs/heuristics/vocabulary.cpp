#include "formats/logs/heuristics/vocabulary.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <unordered_map>

#include "formats/logs/heuristics/translations.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

struct Word {
  std::string_view text;
  LockWord part;
};

constexpr auto vocabulary = std::to_array<Word>({
    {"lock", LockWord::lock},         {"locks", LockWord::lock},
    {"lease", LockWord::lock},        {"leader", LockWord::lock},
    {"leadership", LockWord::lock},   {"leading", LockWord::lock},
    {"mutex", LockWord::lock},        {"semaphore", LockWord::lock},
    {"redlock", LockWord::lock},      {"section", LockWord::lock},
    {"latch", LockWord::lock},        {"acquired", LockWord::takes},
    {"locked", LockWord::takes},      {"obtained", LockWord::takes},
    {"got", LockWord::takes},         {"took", LockWord::takes},
    {"taken", LockWord::takes},       {"granted", LockWord::takes},
    {"gained", LockWord::takes},      {"elected", LockWord::takes},
    {"became", LockWord::takes},      {"started", LockWord::takes},
    {"entered", LockWord::takes},     {"secured", LockWord::takes},
    {"claimed", LockWord::takes},     {"grabbed", LockWord::takes},
    {"acquire", LockWord::take},      {"obtain", LockWord::take},
    {"get", LockWord::take},          {"take", LockWord::take},
    {"become", LockWord::take},       {"enter", LockWord::take},
    {"trylock", LockWord::take},      {"grab", LockWord::take},
    {"released", LockWord::lets_go},  {"unlocked", LockWord::lets_go},
    {"freed", LockWord::lets_go},     {"relinquished", LockWord::lets_go},
    {"resigned", LockWord::lets_go},  {"lost", LockWord::lets_go},
    {"expired", LockWord::lets_go},   {"stopped", LockWord::lets_go},
    {"stepped", LockWord::lets_go},   {"demoted", LockWord::lets_go},
    {"left", LockWord::lets_go},      {"dropped", LockWord::lets_go},
    {"exited", LockWord::lets_go},    {"surrendered", LockWord::lets_go},
    {"yielded", LockWord::lets_go},   {"release", LockWord::let_go},
    {"unlock", LockWord::let_go},     {"leave", LockWord::let_go},
    {"releasing", LockWord::leaving}, {"unlocking", LockWord::leaving},
    {"leaving", LockWord::leaving},   {"stepping", LockWord::leaving},
    {"trying", LockWord::asks},       {"tries", LockWord::asks},
    {"try", LockWord::asks},          {"attempting", LockWord::asks},
    {"attempt", LockWord::asks},      {"attempts", LockWord::asks},
    {"acquiring", LockWord::asks},    {"locking", LockWord::asks},
    {"obtaining", LockWord::asks},    {"waiting", LockWord::waits},
    {"waits", LockWord::waits},       {"wait", LockWord::waits},
    {"requesting", LockWord::asks},   {"requested", LockWord::asks},
    {"requests", LockWord::asks},     {"request", LockWord::asks},
    {"queued", LockWord::waits},      {"retrying", LockWord::asks},
    {"polling", LockWord::asks},      {"failed", LockWord::fails},
    {"fails", LockWord::fails},       {"fail", LockWord::fails},
    {"failure", LockWord::fails},     {"unable", LockWord::fails},
    {"timeout", LockWord::fails},     {"timed", LockWord::fails},
    {"denied", LockWord::fails},      {"refused", LockWord::fails},
    {"rejected", LockWord::fails},    {"busy", LockWord::fails},
    {"skipped", LockWord::fails},     {"skipping", LockWord::fails},
    {"skip", LockWord::fails},        {"contended", LockWord::fails},
    {"error", LockWord::fails},       {"false", LockWord::fails},
    {"unavailable", LockWord::fails}, {"not", LockWord::denies},
    {"no", LockWord::denies},         {"cannot", LockWord::denies},
    {"cant", LockWord::denies},       {"couldnt", LockWord::denies},
    {"didnt", LockWord::denies},      {"never", LockWord::denies},
    {"wont", LockWord::denies},       {"could", LockWord::filler},
    {"already", LockWord::already},   {"held", LockWord::already},
    {"still", LockWord::already},     {"its", LockWord::already},
    {"another", LockWord::already},   {"other", LockWord::already},
    {"else", LockWord::already},      {"someone", LockWord::already},
    {"somebody", LockWord::already},  {"renew", LockWord::renews},
    {"renewed", LockWord::renews},    {"renewing", LockWord::renews},
    {"extend", LockWord::renews},     {"extended", LockWord::renews},
    {"extending", LockWord::renews},  {"refreshed", LockWord::renews},
    {"key", LockWord::of_lock},       {"name", LockWord::of_lock},
    {"named", LockWord::of_lock},     {"on", LockWord::of_lock},
    {"for", LockWord::of_lock},       {"of", LockWord::of_lock},
    {"resource", LockWord::of_lock},  {"by", LockWord::of_owner},
    {"with", LockWord::aside},        {"as", LockWord::of_owner},
    {"worker", LockWord::of_owner},   {"client", LockWord::of_owner},
    {"owner", LockWord::of_owner},    {"thread", LockWord::of_owner},
    {"node", LockWord::of_owner},     {"instance", LockWord::of_owner},
    {"holder", LockWord::of_owner},   {"session", LockWord::of_owner},
    {"host", LockWord::of_owner},     {"pid", LockWord::of_owner},
    {"from", LockWord::of_owner},     {"consumer", LockWord::of_owner},
    {"after", LockWord::aside},       {"until", LockWord::aside},
    {"in", LockWord::aside},          {"within", LockWord::aside},
    {"token", LockWord::aside},       {"ttl", LockWord::aside},
    {"at", LockWord::aside},          {"because", LockWord::aside},
    {"timeoutms", LockWord::aside},   {"the", LockWord::filler},
    {"a", LockWord::filler},          {"an", LockWord::filler},
    {"has", LockWord::filler},        {"have", LockWord::filler},
    {"been", LockWord::filler},       {"be", LockWord::filler},
    {"was", LockWord::filler},        {"will", LockWord::filler},
    {"is", LockWord::filler},         {"successfully", LockWord::filler},
    {"success", LockWord::filler},    {"ok", LockWord::filler},
    {"true", LockWord::filler},       {"now", LockWord::filler},
    {"to", LockWord::filler},         {"down", LockWord::filler},
    {"hold", LockWord::filler},       {"holds", LockWord::filler},
    {"holding", LockWord::filler},    {"critical", LockWord::filler},
    {"returned", LockWord::filler},   {"currently", LockWord::already},
    {"waited", LockWord::waits},      {"awaiting", LockWord::waits},
    {"acquires", LockWord::takes},    {"obtains", LockWord::takes},
    {"takes", LockWord::takes},       {"won", LockWord::takes},
    {"seized", LockWord::takes},      {"reserved", LockWord::takes},
    {"captured", LockWord::takes},    {"promoted", LockWord::takes},
    {"gave", LockWord::lets_go},      {"given", LockWord::lets_go},
    {"handed", LockWord::lets_go},    {"let", LockWord::lets_go},
    {"lets", LockWord::lets_go},      {"releases", LockWord::lets_go},
    {"unlocks", LockWord::lets_go},   {"abandoned", LockWord::lets_go},
    {"vacated", LockWord::lets_go},   {"forfeited", LockWord::lets_go},
    {"giving", LockWord::leaving},    {"letting", LockWord::leaving},
    {"handing", LockWord::leaving},   {"elses", LockWord::already},
    {"anothers", LockWord::already},  {"owned", LockWord::already},
    {"belongs", LockWord::already},   {"back", LockWord::filler},
    {"up", LockWord::filler},         {"go", LockWord::filler},
    {"over", LockWord::filler},       {"errors", LockWord::fails},
    {"exception", LockWord::fails},   {"entering", LockWord::takes},
    {"drop", LockWord::let_go},       {"free", LockWord::let_go},
    {"yield", LockWord::let_go},      {"relinquish", LockWord::let_go},
    {"surrender", LockWord::let_go},  {"vacate", LockWord::let_go},
    {"resign", LockWord::let_go},     {"exit", LockWord::let_go},
    {"exiting", LockWord::leaving},   {"dropping", LockWord::leaving},
    {"freeing", LockWord::leaving},   {"claim", LockWord::take},
    {"seize", LockWord::take},        {"lead", LockWord::lock},
    {"acquisition", LockWord::take},  {"longer", LockWord::filler},
    {"flock", LockWord::lock},        {"lockfile", LockWord::lock},
    {"retuned", LockWord::lets_go},  // so Quartz writes it
    {"disposed", LockWord::lets_go},  {"disposing", LockWord::leaving},
    {"revoked", LockWord::lets_go},   {"removed", LockWord::lets_go},
    {"dispose", LockWord::let_go},    {"cleared", LockWord::lets_go},
    {"elsewhere", LockWord::already}, {"desired", LockWord::asks},
    {"wanted", LockWord::asks},       {"campaign", LockWord::lock},
    {"election", LockWord::lock},     {"before", LockWord::aside},
    {"when", LockWord::aside},        {"once", LockWord::aside},
    {"if", LockWord::aside},          {"unless", LockWord::aside},
    {"whether", LockWord::aside},     {"while", LockWord::aside},
    {"must", LockWord::filler},       {"would", LockWord::filler},
    {"should", LockWord::filler},     {"can", LockWord::filler},
    {"may", LockWord::filler},        {"being", LockWord::filler},
    {"me", LockWord::filler},         {"myself", LockWord::filler},
    {"i", LockWord::filler},          {"we", LockWord::filler},
    {"due", LockWord::aside},         {"out", LockWord::filler},
    {"ran", LockWord::filler},        {"this", LockWord::filler},
    {"my", LockWord::filler},         {"our", LockWord::filler},
});

}  // namespace

std::optional<LockWord> lock_word(std::string_view word) {
  static const std::unordered_map<std::string_view, LockWord> parts = [] {
    std::unordered_map<std::string_view, LockWord> all;
    for (const Word& entry : vocabulary) all.emplace(entry.text, entry.part);
    for (const auto& [part, words] : words_elsewhere) {
      for (std::size_t begin = 0; begin < words.size();) {
        const std::size_t end = std::min(words.find(' ', begin), words.size());
        all.emplace(words.substr(begin, end - begin), part);
        begin = end + 1;
      }
    }
    return all;
  }();
  constexpr std::size_t longest = 20;
  std::array<char, longest> plain{};
  std::size_t size = 0;
  for (const char c : word) {
    if (static_cast<unsigned char>(c) >= 0x80) {
      const auto found = parts.find(plain_word(word));
      return found == parts.end() ? std::nullopt : std::optional(found->second);
    }
    const char small = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if ((c >= '0' && c <= '9') || size == longest) return std::nullopt;
    if (small >= 'a' && small <= 'z') plain[size++] = small;
  }
  const auto found = parts.find(std::string_view(plain.data(), size));
  return found == parts.end() ? std::nullopt : std::optional(found->second);
}

bool names_a_thing(std::string_view word) {
  constexpr auto things = std::to_array<std::string_view>(
      {"job",       "jobname",    "task",      "taskname",  "tenant",    "tenantid", "queue",
       "topic",     "table",      "shard",     "partition", "customer",  "order",    "orderid",
       "invoice",   "schedule",   "workflow",  "migration", "bucket",    "project",  "accountid",
       "invoiceid", "customerid", "productid", "itemid",    "paymentid", "cartid",   "documentid",
       "walletid",  "bookingid",  "ticketid",  "sku"});
  const std::string plain = plain_word(word);
  return std::find(things.begin(), things.end(), plain) != things.end();
}

bool tells_of_the_call(std::string_view field) {
  const std::size_t sign = field.find('=');
  if (sign == std::string_view::npos) return false;
  constexpr auto parts = std::to_array<std::string_view>(
      {"time", "ttl", "wait", "took", "held", "duration", "elapsed", "expir", "attempt", "retr",
       "leasems", "trace", "span", "request", "reqid", "correlation"});
  const std::string name = plain_word(field.substr(0, sign));
  return is_length_of_time(field.substr(sign + 1)) ||
         std::ranges::any_of(parts, [&](std::string_view part) {
           return name.starts_with(part) || name.ends_with(part);
         });
}

bool is_length_of_time(std::string_view word) {
  constexpr auto units = std::to_array<std::string_view>(
      {"ns", "us", "ms", "s", "sec", "secs", "second", "seconds", "m", "min", "mins", "minutes",
       "h", "hours", "msec", "millis"});
  if (word.starts_with("PT") && word.size() > 3) return word[2] >= '0' && word[2] <= '9';
  const std::size_t unit = word.find_first_not_of("0123456789.");
  if (unit == 0 || unit == std::string_view::npos) return false;
  return std::find(units.begin(), units.end(), word.substr(unit)) != units.end();
}

std::vector<std::string_view> words_without_blanks(std::string_view text) {
  constexpr std::size_t longest = 18;  // bytes: six characters
  std::vector<std::string_view> words;
  std::size_t begin = 0;  // of what is no word
  for (std::size_t at = 0; at < text.size();) {
    std::size_t length = std::min(longest, text.size() - at);
    while (length > 0 &&
           (static_cast<unsigned char>(text[at]) < 0x80 || !lock_word(text.substr(at, length)))) {
      --length;
    }
    if (length == 0) {
      ++at;
      continue;
    }
    if (at > begin) words.push_back(text.substr(begin, at - begin));
    words.push_back(text.substr(at, length));
    at += length;
    begin = at;
  }
  if (begin < text.size()) words.push_back(text.substr(begin));
  return words;
}

}  // namespace lockstep
