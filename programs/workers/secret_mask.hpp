#pragma once
// Hides secrets in what Lockstep observes, before anything decodes or records it. The programs
// themselves always get the real bytes.

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "programs/program.hpp"

namespace lockstep::workers {

class SecretMask {
 public:
  SecretMask() = default;
  /// `secrets` has names and values.
  explicit SecretMask(const std::vector<std::pair<std::string, std::string>>& secrets);

  /// Keeps the length, so that the bytes of a protocol stay valid.
  std::string in_bytes(std::string bytes) const;
  std::string in_text(std::string text) const;
  /// The result shows `tap` only masked bytes. This object must outlive it.
  std::unique_ptr<programs::Tap> around(std::unique_ptr<programs::Tap> tap) const;

 private:
  struct Replacement {
    std::string secret;
    std::string mask;
    bool is_only_for_text = false;
  };

  std::string replace(std::string text, bool is_text) const;

  std::vector<Replacement> replacements_;
};

}  // namespace lockstep::workers
