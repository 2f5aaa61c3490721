#include "programs/workers/secret_mask.hpp"

#include <algorithm>
#include <cctype>

#include "core/sorting.hpp"
#include "formats/protocols/values.hpp"
#include "programs/workers/entered_mask.hpp"

namespace lockstep::workers {
namespace {

/// A password such as "shop" or "123456" may also be the name of a table, or a number.
bool is_distinctive(const std::string& secret) {
  const auto consists_of = [&](const char* letters) {
    return secret.find_first_not_of(letters) == std::string::npos;
  };
  return secret.size() >= 10 || (secret.size() >= 6 && !consists_of("abcdefghijklmnopqrstuvwxyz") &&
                                 !consists_of("0123456789"));
}

bool may_name_a_key(const std::string& name, const std::string& value) {
  const std::string lower = protocols::to_lower(name);
  for (const char* part : {"pass", "secret", "token", "auth", "private", "api", "access", "sign"}) {
    if (lower.find(part) != std::string::npos) return false;
  }
  return lower.find("key") != std::string::npos &&
         (value.find(':') != std::string::npos ||
          value.find_first_of("0123456789") == std::string::npos);
}

/// Quoting and escaping keep these parts of a secret as they are.
std::vector<std::string> unescaped_parts(const std::string& secret) {
  std::vector<std::string> parts(1);
  for (const char c : secret) {
    if (c < ' ' || c > '~' || c == '\\' || c == '"' || c == '\'') {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

void hide_shortened(std::string& text, std::string_view secret, std::string_view mask) {
  constexpr std::size_t shortest_part = 4;
  for (std::size_t end = text.find("…"); end != std::string::npos; end = text.find("…", end + 1)) {
    for (std::size_t size = std::min(end, secret.size()); size >= shortest_part; --size) {
      if (std::string_view(text).substr(end - size, size) != secret.substr(0, size)) continue;
      text.replace(end - size, size, mask.substr(0, size));
      break;
    }
  }
}

}  // namespace

SecretMask::SecretMask(const std::vector<std::pair<std::string, std::string>>& secrets,
                       std::shared_ptr<const EnteredMask> entered)
    : entered_(std::move(entered)) {
  for (const auto& [name, secret] : secrets) {
    if (is_distinctive(secret)) {
      add_distinctive(secret, may_name_a_key(name, secret));
      for (const std::string& part : unescaped_parts(secret)) {
        if (part != secret && is_distinctive(part)) add_distinctive(part, false);
      }
    } else if (!secret.empty()) {
      const std::string mask(secret.size(), 'x');
      replacements_.push_back({.secret = " " + secret, .mask = " " + mask, .needs_login = true});
      replacements_.push_back({":" + secret + "@", ":" + mask + "@"});
      for (const std::string& before :
           std::vector<std::string>{"assword=", "assword: ", "pass ", name + "="})
        replacements_.push_back({before + secret, before + mask});
    }
  }
  sort_stably_by(replacements_, [](const Replacement& one) { return -std::ssize(one.secret); });
}

void SecretMask::add_fields(const std::vector<std::pair<std::string, std::string>>& fields) {
  // Each secret is searched for in each text of the run.
  constexpr std::size_t most_secrets = 500;
  for (const auto& [name, value] : fields) {
    if (is_distinctive(value) && replacements_.size() < most_secrets &&
        std::ranges::count(replacements_, value, &Replacement::secret) == 0)
      add_distinctive(value, false);
  }
}

void SecretMask::add_distinctive(const std::string& secret, bool may_be_name) {
  const std::string number = std::to_string(replacements_.size());
  replacements_.push_back(
      {secret, std::string(secret.size() - number.size(), 'x') + number, may_be_name});
}

void SecretMask::reveal_names_in(const Event& event) {
  std::erase_if(replacements_, [&](const Replacement& one) {
    const auto is_named = [&](const DataAccess& access) {
      return access.object.starts_with(one.secret);
    };
    const auto is_argument = [&](const LockOperation& lock) {
      return is_sql(event.protocol) && lock.scope == LockOperation::Scope::session &&
             std::ranges::count(lock.arguments, one.secret) > 0;
    };
    return one.may_be_name && (std::ranges::any_of(event.accesses, is_named) ||
                               std::ranges::any_of(event.locks, is_argument));
  });
}

std::string SecretMask::in_text(std::string text) const {
  const bool has_login =
      text.find("AUTH ") != std::string::npos || text.find("auth ") != std::string::npos;
  const bool is_shortened = text.find("…") != std::string::npos;
  for (const Replacement& one : replacements_) {
    if (one.needs_login && !has_login) continue;
    for (std::size_t at = text.find(one.secret); at != std::string::npos;
         at = text.find(one.secret, at + one.mask.size())) {
      text.replace(at, one.mask.size(), one.mask);
    }
    if (is_shortened) hide_shortened(text, one.secret, one.mask);
  }
  return text;
}

std::string SecretMask::in_key(std::string key) const {
  return in_text(entered_ ? entered_->in_key(key) : std::move(key));
}

/// The shape of an SQL statement has no values. Any other is a command with its key or path.
std::string SecretMask::in_shape_of(const Event& event) const {
  if (!entered_ || is_sql(event.protocol)) return in_text(event.shape);
  const std::size_t key = event.shape.find(' ') + 1;
  return in_text(event.shape.substr(0, key) + entered_->in_key(event.shape.substr(key)));
}

}  // namespace lockstep::workers
