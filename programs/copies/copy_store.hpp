#pragma once
// The recordings of this process, which all its threads share.

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace lockstep::programs {

struct Recording;

struct CopyStatistics {
  std::size_t copies = 0;  // the starts from a copy
  std::string obstacle;    // why the last recording was of no use
};

class CopyStore {
 public:
  static CopyStore& instance();

  /// Tests set this, so that their checkpoints do not depend on the speed of the machine.
  bool keeps_every_checkpoint = false;

  /// Null if there is no recording of that start, or if a file that it has read has changed.
  std::shared_ptr<const Recording> find(const std::string& key);
  /// A start is recorded once: when it occurs for the second time, or is likely to recur.
  bool should_record(const std::string& key, const std::string& node, bool is_in_test);
  /// Lets another run record the start.
  void cancel_recording(const std::string& key);
  void add(std::shared_ptr<const Recording> recording);
  void remove(const std::string& key);
  /// Drops recordings that no run uses until that many more bytes fit. Returns whether they do.
  bool make_room(std::size_t bytes);

  void note_copy(const std::string& node);
  void note_obstacle(const std::string& node, std::string obstacle);
  std::map<std::string, CopyStatistics> statistics();  // by node

 private:
  struct History {
    int starts = 0;
    int recordings = 0;
    bool is_claimed = false;
  };

  std::mutex mutex_;
  std::list<std::shared_ptr<const Recording>> recordings_;  // The first is dropped first.
  std::map<std::string, History> history_;                  // by key
  std::map<std::string, CopyStatistics> statistics_;
  std::map<std::string, int> seeds_in_tests_;  // by node
};

constexpr const char* copies_exceed_memory = "its copy does not fit into LOCKSTEP_MAX_COPIES_MB";

}  // namespace lockstep::programs
