#pragma once
// Puts the memory of a process back to what it was, so that nothing that code wrote there outlives
// its run (docs/decisions/0021-runs-of-plug-ins-are-processes.md).

#include <cstddef>
#include <cstdint>

namespace lockstep {

/// Memory that no Rewind touches, shared with the children of fork(); it costs nothing until it is
/// written to, unless it is to be `ready`: that is cheaper for who writes to all of it. Null: there
/// is none.
void* map_kept(std::size_t bytes, bool ready = false);

/// All private memory that this process may write, as it was at one instant. For a process of one
/// thread that was made by fork(). This object, the stack in use while it works and all that is to
/// outlive back() must be in kept memory. It allocates nothing.
class Rewind {
 public:
  /// Copies everything. False: this system does not tell which pages were written to.
  bool keep();

  /// Undoes all that was written or mapped since keep().
  void back();

  /// Whether these bytes are others than they were at keep(). They must have been there.
  bool changed(const char* from, const char* to) const;

 private:
  static constexpr std::size_t page = 4096;
  static constexpr std::size_t most_areas = 8192;
  static constexpr std::size_t most_text = std::size_t{1} << 20;

  enum class Kind : char {
    empty_at_first,  // a page that is not in memory yet is zero
    of_file,         // a page that is not in memory yet is in a file
    closed           // reserved: nobody may write there for now
  };
  struct Area {
    std::uintptr_t from;
    std::uintptr_t to;
    Kind kind;
    std::size_t first;  // the number of its first page
  };
  struct Page {
    const char* copy;  // null: it was zero
    bool written;      // it may be another than it was
  };
  struct Written {
    char* where;
    std::size_t number;
  };

  std::size_t read_areas(Area* areas);
  bool copy_all();
  template <class Use>
  bool each_page(const Area& area, Use use);
  void undo_mapping(const Area& now) const;
  void find_written();

  int pagemap_;
  long faults_;
  long end_of_heap_;
  Area areas_[most_areas];  // in the order of their addresses
  std::size_t areas_count_;
  Page* pages_;
  Written* written_;
  std::size_t written_count_;

  Area areas_now_[most_areas];
  std::uint64_t entries_[page];
  char text_[most_text];
};

}  // namespace lockstep
