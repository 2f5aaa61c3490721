#pragma once
// Hides what a visitor has entered, wherever a program repeats it. Each value gets a label from its
// name, such as hiddenLoginUser, so a report still shows which value went where.

#include <bitset>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lockstep::workers {

using WordSet = std::set<std::string, std::less<>>;

/// Adds each run of letters, digits and underscores.
void add_words_of(std::string_view text, WordSet& words);

/// Texts that differ stay different, so masked data can still be compared.
class EnteredMask {
 public:
  /// `values` has names and values. `public_words` are in every report anyway, as routes are.
  EnteredMask(const std::vector<std::pair<std::string, std::string>>& values, WordSet public_words);

  /// `names` are those of the programs' tables, columns and commands, which stay readable.
  std::string in_text(std::string text, const WordSet& names = {}) const;

  /// Replaces single words, and only a word with a digit gets a label with one. So the order of
  /// this and of without_ids does not matter.
  std::string in_words(std::string_view text) const;
  /// The same for the name of a key, a table or a field, whose `kind_of_key` stays.
  std::string in_key(std::string_view key) const;
  /// The inverse of these two, for a name that a run has reported and that another run must find.
  std::string unmasked(std::string_view text) const;

  /// "cart_items" for "cart_items:ann": the beginning in lower case, which the program has chosen.
  static std::string_view kind_of_key(std::string_view key);

 private:
  struct Form {
    std::string text;
    std::string label;
    bool needs_bounds = false;  // It also occurs within longer words and numbers by chance.
  };
  struct Match {
    const Form* form = nullptr;
    std::size_t length = 0;
  };
  class Builder;

  Match match_at(std::string_view text, std::size_t at, const WordSet& names) const;

  std::vector<Form> forms_;        // sorted by their text
  std::bitset<1U << 16U> starts_;  // by the first two bytes of each form
  std::map<std::string, std::string, std::less<>> labels_of_words_;
  std::map<std::string, std::string, std::less<>> words_of_labels_;
};

}  // namespace lockstep::workers
