#include "programs/copies/memory_image.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <set>

#include "programs/copies/copy_store.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {
namespace {

constexpr std::uint64_t bytes_per_page = 4096;
constexpr std::uint64_t longest_chunk = 64 << 20;

Descriptor open_of_process(int pid, const char* name, int flags) {
  return Descriptor(::open(fmt::format("/proc/{}/{}", pid, name).c_str(), flags | O_CLOEXEC));
}

/// Whether Linux joins two adjacent mappings depends on the order in which they were written.
std::vector<Mapping> joined(std::vector<Mapping> mappings) {
  std::vector<Mapping> all;
  for (Mapping& next : mappings) {
    if (!all.empty() && all.back().end == next.begin &&
        all.back().permissions == next.permissions && all.back().path == next.path) {
      all.back().end = next.end;
    } else {
      all.push_back(std::move(next));
    }
  }
  return all;
}

/// The first addresses of the mappings with private pages. Runtimes reserve terabytes without any.
std::set<std::uint64_t> written_mappings(int pid) {
  std::set<std::uint64_t> written;
  std::ifstream details(fmt::format("/proc/{}/smaps", pid));
  std::uint64_t begin = 0;
  for (std::string line; std::getline(details, line);) {
    if (line.find('-') < line.find(' ')) begin = std::stoull(line, nullptr, 16);
    const bool counts = line.starts_with("Anonymous:") || line.starts_with("Swap:");
    if (counts && !line.ends_with(" 0 kB")) written.insert(begin);
  }
  return written;
}

/// See Documentation/admin-guide/mm/pagemap.rst of Linux.
bool add_written_pages(const Descriptor& pagemap, const Mapping& mapping,
                       std::vector<MemoryChunk>& chunks) {
  constexpr std::uint64_t present_or_swapped = std::uint64_t{3} << 62;
  constexpr std::uint64_t of_file_or_guard = std::uint64_t{1} << 61 | std::uint64_t{1} << 58;
  for (std::uint64_t at = mapping.begin; at < mapping.end;) {
    std::vector<std::uint64_t> entries(std::min(mapping.end - at, longest_chunk) / bytes_per_page);
    const std::size_t size = entries.size() * sizeof at;
    const auto offset = static_cast<off_t>(at / bytes_per_page * sizeof at);
    if (::pread(pagemap.number(), entries.data(), size, offset) != static_cast<ssize_t>(size))
      return false;
    for (bool continues = false; const std::uint64_t entry : entries) {
      const bool is_written = (entry & present_or_swapped) != 0 && (entry & of_file_or_guard) == 0;
      if (is_written && !continues) chunks.push_back({0, at, 0, {}});
      if (is_written) chunks.back().size += bytes_per_page;
      continues = is_written;
      at += bytes_per_page;
    }
  }
  return true;
}

Result<std::vector<MemoryChunk>> ranges_to_save(int pid, const std::vector<Mapping>& mappings) {
  constexpr std::uint64_t largest_shared = 16 << 20;  // Nothing shows which of its pages are used.
  constexpr std::uint64_t largest_private = std::uint64_t{256} << 30;
  const std::set<std::uint64_t> written = written_mappings(pid);
  const Descriptor pagemap = open_of_process(pid, "pagemap", O_RDONLY);
  std::vector<MemoryChunk> chunks;
  for (const Mapping& mapping : mappings) {
    const std::uint64_t size = mapping.end - mapping.begin;
    const bool is_anonymous = !mapping.is_file() || mapping.path.starts_with("/dev/zero");
    if (mapping.permissions.ends_with('s') && is_anonymous) {
      if (size > largest_shared)
        return fail(ErrorCode::unsupported, "it has more than 16 MiB of shared memory");
      chunks.push_back({0, mapping.begin, size, {}});
    } else if (written.contains(mapping.begin) &&
               (size > largest_private || !add_written_pages(pagemap, mapping, chunks))) {
      return fail(ErrorCode::unsupported, "the pages that it has written cannot be listed");
    }
  }
  return chunks;
}

}  // namespace

Result<MemoryImage> save_memory(int pid, Arena& arena) {
  const Descriptor memory = open_of_process(pid, "mem", O_RDONLY);
  if (!memory) return fail_with_errno("its memory cannot be read");
  const std::vector<Mapping> mappings = memory_map(pid);
  Result<std::vector<MemoryChunk>> chunks = ranges_to_save(pid, mappings);
  if (!chunks) return fail(chunks.error());
  std::size_t total = 0;
  for (const MemoryChunk& chunk : *chunks) total += chunk.size;
  if (!CopyStore::instance().make_room(total))
    return fail(ErrorCode::unsupported, copies_exceed_memory);
  char* next = arena.allocate_bytes(total);
  for (MemoryChunk& chunk : *chunks) {
    chunk.bytes = {next, chunk.size};
    if (read_memory(pid, chunk.address, next, chunk.size) != chunk.size &&
        ::pread(memory.number(), next, chunk.size, static_cast<off_t>(chunk.address)) !=
            std::ssize(chunk.bytes)) {
      return fail_with_errno("its memory cannot be read");
    }
    next += chunk.size;
  }
  return MemoryImage{joined(mappings), std::move(*chunks)};
}

Result<void> load_memory(int pid, const MemoryImage& image) {
  const bool is_written = write_chunks(pid, image.pages);
  const std::vector<Mapping> layout = joined(memory_map(pid));
  const auto [saved, actual] =
      std::ranges::mismatch(image.layout, layout, [](const Mapping& a, const Mapping& b) {
        return (a.begin == b.begin || a.path == "[stack]") && a.end == b.end &&
               a.permissions == b.permissions && a.offset == b.offset && a.path == b.path;
      });
  if (saved != image.layout.end() || actual != layout.end()) {
    const Mapping& first = saved != image.layout.end() ? *saved : *actual;
    return fail(ErrorCode::unsupported,
                fmt::format("its copy has another mapping at {:#x}", first.begin));
  }
  if (!is_written) return fail(ErrorCode::unsupported, "the memory of its copy cannot be written");
  return {};
}

bool write_chunks(int tid, std::span<const MemoryChunk> chunks) {
  Descriptor memory;
  return std::ranges::all_of(chunks, [&](const MemoryChunk& chunk) {
    const std::string_view bytes = chunk.bytes;
    if (write_memory(tid, chunk.address, bytes.data(), bytes.size()) == bytes.size()) return true;
    if (!memory) memory = open_of_process(tid, "mem", O_WRONLY);
    const auto at = static_cast<off_t>(chunk.address);
    if (::pwrite(memory.number(), bytes.data(), bytes.size(), at) == std::ssize(bytes)) return true;
    std::string present(bytes.size(), '\0');  // A shared read-only mapping has them already.
    present.resize(read_memory(tid, chunk.address, present.data(), present.size()));
    return present == bytes;
  });
}

}  // namespace lockstep::programs
