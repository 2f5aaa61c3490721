#include "programs/workers/secret_mask.hpp"

#include <algorithm>
#include <cctype>

#include "core/sorting.hpp"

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

class MaskingTap final : public programs::Tap {
 public:
  MaskingTap(const SecretMask& mask, std::unique_ptr<programs::Tap> inner)
      : mask_(mask), inner_(std::move(inner)) {}

  bool before_send(std::string_view bytes) override {
    return inner_->before_send(mask_.in_bytes(std::string(bytes)));
  }
  std::string sent(std::string& bytes, const ThreadId& thread) override {
    const std::string masked = mask_.in_bytes(bytes);
    std::string changed = masked;
    std::string text = inner_->sent(changed, thread);
    if (changed != masked) bytes = std::move(changed);  // by a fault
    return text;
  }
  void received(std::string_view bytes) override {
    inner_->received(mask_.in_bytes(std::string(bytes)));
  }
  void read_by(const ThreadId& thread) override { inner_->read_by(thread); }

 private:
  const SecretMask& mask_;
  std::unique_ptr<programs::Tap> inner_;
};

}  // namespace

SecretMask::SecretMask(const std::vector<std::pair<std::string, std::string>>& secrets) {
  std::size_t number = 0;
  for (const auto& [name, secret] : secrets) {
    // Letters are valid wherever the secret was. Two secrets that are keys must stay different.
    std::string mask(secret.size(), 'x');
    const std::string suffix = std::to_string(number++);
    if (is_distinctive(secret)) {
      replacements_.push_back(
          {secret, mask.replace(mask.size() - suffix.size(), suffix.size(), suffix)});
    } else if (!secret.empty()) {
      replacements_.push_back(
          {"\r\n" + secret + "\r\n", "\r\n" + mask + "\r\n"});  // as in Redis's AUTH
      replacements_.push_back({":" + secret + "@", ":" + mask + "@"});
      for (const std::string& before :
           std::vector<std::string>{"assword=", "assword: ", "pass ", name + "="})
        replacements_.push_back({before + secret, before + mask, true});
    }
  }
  sort_stably_by(replacements_, [](const Replacement& one) { return -std::ssize(one.secret); });
}

std::string SecretMask::replace(std::string text, bool is_text) const {
  for (const Replacement& one : replacements_) {
    if (one.is_only_for_text && !is_text) continue;
    for (std::size_t at = text.find(one.secret); at != std::string::npos;
         at = text.find(one.secret, at + one.mask.size())) {
      text.replace(at, one.mask.size(), one.mask);
    }
  }
  return text;
}

std::string SecretMask::in_bytes(std::string bytes) const {
  return replace(std::move(bytes), false);
}

std::string SecretMask::in_text(std::string text) const {
  return replace(std::move(text), true);
}

std::unique_ptr<programs::Tap> SecretMask::around(std::unique_ptr<programs::Tap> tap) const {
  if (!tap || replacements_.empty()) return tap;
  return std::make_unique<MaskingTap>(*this, std::move(tap));
}

}  // namespace lockstep::workers
