#pragma once
// Hides secrets in text that is about to be reported. Decoders and checks get the real values.

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/events.hpp"

namespace lockstep::workers {

class EnteredMask;

class SecretMask {
 public:
  SecretMask() = default;
  /// `secrets` has names and values.
  explicit SecretMask(const std::vector<std::pair<std::string, std::string>>& secrets,
                      std::shared_ptr<const EnteredMask> entered = nullptr);

  /// Adds values that the programs have read or written. A short one may also be a plain word.
  void add_fields(const std::vector<std::pair<std::string, std::string>>& fields);

  bool is_empty() const { return replacements_.empty() && !entered_; }
  /// A variable such as LOCK_KEY is no secret if it has only words, and the event's key starts with
  /// them.
  void reveal_names_in(const Event& event);
  /// Texts that differ stay different. It also hides the start of a secret in a shortened text.
  std::string in_text(std::string text) const;
  /// The name of a key, a table, a field or a lock, also without what a visitor has entered.
  std::string in_key(std::string key) const;
  std::string in_shape_of(const Event& event) const;

  /// Null without a recorded visit. in_text does not apply it.
  const EnteredMask* entered() const { return entered_.get(); }

 private:
  struct Replacement {
    std::string secret;
    std::string mask;
    bool may_be_name = false;
    bool needs_login = false;  // It applies only to a text with the AUTH of Redis.
  };

  void add_distinctive(const std::string& secret, bool may_be_name);

  std::vector<Replacement> replacements_;
  std::shared_ptr<const EnteredMask> entered_;
};

}  // namespace lockstep::workers
