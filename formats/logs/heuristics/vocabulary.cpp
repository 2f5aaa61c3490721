#include "formats/logs/heuristics/vocabulary.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <unordered_map>

#include "formats/logs/heuristics/translations.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

struct VocabularyEntry {
  std::string_view text;
  LockWord kind;
};

// "retuned" is how Quartz spells "returned".
constexpr auto vocabulary = [] {
  using enum LockWord;
  // clang-format off
  return std::to_array<VocabularyEntry>({
      {"lock", lock}, {"locks", lock}, {"lease", lock}, {"leader", lock}, {"leadership", lock},
      {"leading", lock}, {"mutex", lock}, {"semaphore", lock}, {"redlock", lock}, {"section", lock},
      {"latch", lock}, {"lead", lock}, {"flock", lock}, {"lockfile", lock}, {"campaign", lock},
      {"election", lock},
      {"acquired", acquired}, {"locked", acquired}, {"obtained", acquired}, {"got", acquired},
      {"took", acquired}, {"taken", acquired}, {"granted", acquired}, {"gained", acquired},
      {"elected", acquired}, {"became", acquired}, {"started", acquired}, {"entered", acquired},
      {"secured", acquired}, {"claimed", acquired}, {"grabbed", acquired}, {"acquires", acquired},
      {"obtains", acquired}, {"takes", acquired}, {"won", acquired}, {"seized", acquired},
      {"reserved", acquired}, {"captured", acquired}, {"promoted", acquired},
      {"entering", acquired},
      {"acquire", acquire}, {"obtain", acquire}, {"get", acquire}, {"take", acquire},
      {"become", acquire}, {"enter", acquire}, {"trylock", acquire}, {"grab", acquire},
      {"claim", acquire}, {"seize", acquire}, {"acquisition", acquire},
      {"released", released}, {"unlocked", released}, {"freed", released},
      {"relinquished", released}, {"resigned", released}, {"lost", released}, {"expired", released},
      {"stopped", released}, {"stepped", released}, {"demoted", released}, {"left", released},
      {"dropped", released}, {"exited", released}, {"surrendered", released}, {"yielded", released},
      {"gave", released}, {"given", released}, {"handed", released}, {"let", released},
      {"lets", released}, {"releases", released}, {"unlocks", released}, {"abandoned", released},
      {"vacated", released}, {"forfeited", released}, {"retuned", released}, {"disposed", released},
      {"revoked", released}, {"removed", released}, {"cleared", released},
      {"release", release}, {"unlock", release}, {"leave", release}, {"drop", release},
      {"free", release}, {"yield", release}, {"relinquish", release}, {"surrender", release},
      {"vacate", release}, {"resign", release}, {"exit", release}, {"dispose", release},
      {"releasing", releasing}, {"unlocking", releasing}, {"leaving", releasing},
      {"stepping", releasing}, {"giving", releasing}, {"letting", releasing},
      {"handing", releasing}, {"exiting", releasing}, {"dropping", releasing},
      {"freeing", releasing}, {"disposing", releasing},
      {"waiting", waiting}, {"waits", waiting}, {"wait", waiting}, {"queued", waiting},
      {"waited", waiting}, {"awaiting", waiting},
      {"trying", trying}, {"tries", trying}, {"try", trying}, {"attempting", trying},
      {"attempt", trying}, {"attempts", trying}, {"acquiring", trying}, {"locking", trying},
      {"obtaining", trying}, {"requesting", trying}, {"requested", trying}, {"requests", trying},
      {"request", trying}, {"retrying", trying}, {"polling", trying}, {"desired", trying},
      {"wanted", trying},
      {"failed", failure}, {"fails", failure}, {"fail", failure}, {"failure", failure},
      {"unable", failure}, {"timeout", failure}, {"timed", failure}, {"denied", failure},
      {"refused", failure}, {"rejected", failure}, {"busy", failure}, {"skipped", failure},
      {"skipping", failure}, {"skip", failure}, {"contended", failure}, {"error", failure},
      {"false", failure}, {"unavailable", failure}, {"errors", failure}, {"exception", failure},
      {"not", negation}, {"no", negation}, {"cannot", negation}, {"cant", negation},
      {"couldnt", negation}, {"didnt", negation}, {"never", negation}, {"wont", negation},
      {"isnt", negation}, {"wasnt", negation}, {"hasnt", negation}, {"havent", negation},
      {"doesnt", negation}, {"dont", negation},
      {"already", contention}, {"held", contention}, {"still", contention}, {"its", contention},
      {"another", contention}, {"other", contention}, {"else", contention}, {"someone", contention},
      {"somebody", contention}, {"currently", contention}, {"elses", contention},
      {"anothers", contention}, {"owned", contention}, {"belongs", contention},
      {"elsewhere", contention},
      {"renew", renewal}, {"renewed", renewal}, {"renewing", renewal}, {"extend", renewal},
      {"extended", renewal}, {"extending", renewal}, {"refreshed", renewal},
      {"key", lock_label}, {"name", lock_label}, {"named", lock_label}, {"on", lock_label},
      {"for", lock_label}, {"of", lock_label}, {"resource", lock_label},
      {"by", owner_label}, {"as", owner_label}, {"worker", owner_label}, {"client", owner_label},
      {"owner", owner_label}, {"thread", owner_label}, {"node", owner_label},
      {"instance", owner_label}, {"holder", owner_label}, {"session", owner_label},
      {"host", owner_label}, {"pid", owner_label}, {"from", owner_label}, {"consumer", owner_label},
      {"with", qualifier}, {"after", qualifier}, {"until", qualifier}, {"in", qualifier},
      {"within", qualifier}, {"token", qualifier}, {"ttl", qualifier}, {"at", qualifier},
      {"because", qualifier}, {"timeoutms", qualifier}, {"before", qualifier}, {"when", qualifier},
      {"once", qualifier}, {"if", qualifier}, {"unless", qualifier}, {"whether", qualifier},
      {"while", qualifier}, {"due", qualifier},
      {"could", filler}, {"the", filler}, {"a", filler}, {"an", filler}, {"has", filler},
      {"have", filler}, {"been", filler}, {"be", filler}, {"was", filler}, {"will", filler},
      {"is", filler}, {"successfully", filler}, {"success", filler}, {"ok", filler},
      {"true", filler}, {"now", filler}, {"to", filler}, {"down", filler}, {"hold", filler},
      {"holds", filler}, {"holding", filler}, {"critical", filler}, {"returned", filler},
      {"back", filler}, {"up", filler}, {"go", filler}, {"over", filler}, {"longer", filler},
      {"must", filler}, {"would", filler}, {"should", filler}, {"can", filler}, {"may", filler},
      {"being", filler}, {"me", filler}, {"myself", filler}, {"i", filler}, {"we", filler},
      {"out", filler}, {"ran", filler}, {"this", filler}, {"my", filler}, {"our", filler},
  });
  // clang-format on
}();

}  // namespace

std::optional<LockWord> classify_word(std::string_view word) {
  static const std::unordered_map<std::string_view, LockWord> kinds = [] {
    std::unordered_map<std::string_view, LockWord> all;
    for (const VocabularyEntry& entry : vocabulary) all.emplace(entry.text, entry.kind);
    for (const auto& [kind, words] : translated_words) {
      for (std::size_t begin = 0; begin < words.size();) {
        const std::size_t end = std::min(words.find(' ', begin), words.size());
        all.emplace(words.substr(begin, end - begin), kind);
        begin = end + 1;
      }
    }
    return all;
  }();
  constexpr std::size_t max_word_bytes = 20;
  std::array<char, max_word_bytes> plain{};
  std::size_t size = 0;
  for (const char c : word) {
    if (static_cast<unsigned char>(c) >= 0x80) {
      const auto found = kinds.find(fold_word(word));
      return found == kinds.end() ? std::nullopt : std::optional(found->second);
    }
    const char lower = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if ((c >= '0' && c <= '9') || size == max_word_bytes) return std::nullopt;
    if (lower >= 'a' && lower <= 'z') plain[size++] = lower;
  }
  const auto found = kinds.find(std::string_view(plain.data(), size));
  return found == kinds.end() ? std::nullopt : std::optional(found->second);
}

bool is_entity_name(std::string_view word) {
  constexpr auto entities = std::to_array<std::string_view>(
      {"job",       "jobname",    "task",      "taskname",  "tenant",    "tenantid", "queue",
       "topic",     "table",      "shard",     "partition", "customer",  "order",    "orderid",
       "invoice",   "schedule",   "workflow",  "migration", "bucket",    "project",  "accountid",
       "invoiceid", "customerid", "productid", "itemid",    "paymentid", "cartid",   "documentid",
       "walletid",  "bookingid",  "ticketid",  "sku"});
  const std::string plain = fold_word(word);
  return std::ranges::find(entities, plain) != entities.end();
}

bool is_per_call_field(std::string_view field) {
  const std::size_t separator = field.find('=');
  if (separator == std::string_view::npos) return false;
  constexpr auto parts = std::to_array<std::string_view>(
      {"time", "ttl", "wait", "took", "held", "duration", "elapsed", "expir", "attempt", "retr",
       "leasems", "trace", "span", "request", "reqid", "correlation"});
  const std::string name = fold_word(field.substr(0, separator));
  return is_duration_text(field.substr(separator + 1)) ||
         std::ranges::any_of(parts, [&](std::string_view part) {
           return name.starts_with(part) || name.ends_with(part);
         });
}

bool is_duration_text(std::string_view word) {
  constexpr auto units = std::to_array<std::string_view>(
      {"ns", "us", "ms", "s", "sec", "secs", "second", "seconds", "m", "min", "mins", "minutes",
       "h", "hours", "msec", "millis"});
  if (word.starts_with("PT") && word.size() > 3) return word[2] >= '0' && word[2] <= '9';
  const std::size_t unit = word.find_first_not_of("0123456789.");
  if (unit == 0 || unit == std::string_view::npos) return false;
  return std::ranges::find(units, word.substr(unit)) != units.end();
}

std::vector<std::string_view> segment_unspaced_text(std::string_view text) {
  constexpr std::size_t max_word_bytes = 18;  // six characters
  std::vector<std::string_view> words;
  std::size_t begin = 0;  // the start of the unknown text
  for (std::size_t at = 0; at < text.size();) {
    std::size_t length = std::min(max_word_bytes, text.size() - at);
    while (length > 0 && (static_cast<unsigned char>(text[at]) < 0x80 ||
                          !classify_word(text.substr(at, length)))) {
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
