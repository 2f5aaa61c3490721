#include "harness/isolation/plug_in_library.hpp"

#include <dlfcn.h>
#include <elf.h>
#include <link.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

namespace lockstep {
namespace {

/// Of C, those that see nothing but their arguments and the memory of the process.
constexpr std::array harmless = std::to_array<std::string_view>({"abort",
                                                                 "abs",
                                                                 "bcmp",
                                                                 "bsearch",
                                                                 "calloc",
                                                                 "free",
                                                                 "isalnum",
                                                                 "isalpha",
                                                                 "isdigit",
                                                                 "islower",
                                                                 "isspace",
                                                                 "isupper",
                                                                 "isxdigit",
                                                                 "malloc",
                                                                 "memchr",
                                                                 "memcmp",
                                                                 "memcpy",
                                                                 "memmove",
                                                                 "memrchr",
                                                                 "memset",
                                                                 "qsort",
                                                                 "realloc",
                                                                 "snprintf",
                                                                 "stpcpy",
                                                                 "strcasecmp",
                                                                 "strchr",
                                                                 "strcmp",
                                                                 "strcpy",
                                                                 "strlen",
                                                                 "strncasecmp",
                                                                 "strncmp",
                                                                 "strncpy",
                                                                 "strnlen",
                                                                 "strrchr",
                                                                 "strstr",
                                                                 "strtod",
                                                                 "strtol",
                                                                 "strtoll",
                                                                 "strtoul",
                                                                 "strtoull",
                                                                 "tolower",
                                                                 "toupper",
                                                                 "vsnprintf",
                                                                 "__assert_fail",
                                                                 "__cxa_atexit",
                                                                 "__cxa_finalize",
                                                                 "__dso_handle",
                                                                 "__errno_location",
                                                                 "__gmon_start__",
                                                                 "__memcpy_chk",
                                                                 "__snprintf_chk",
                                                                 "__stack_chk_fail",
                                                                 "__tls_get_addr",
                                                                 "__vsnprintf_chk",
                                                                 "_ITM_deregisterTMCloneTable",
                                                                 "_ITM_registerTMCloneTable",
                                                                 "__libc_single_threaded"});

/// Of the libraries of C++, those that do not: clocks, std::random_device, threads, files,
/// streams to a terminal.
constexpr std::array harmful = std::to_array<std::string_view>(
    {"6chrono3_V2", "random_device", "thread", "filesystem", "filebuf", "fstream", "4cout", "4cerr",
     "4clog", "3cin", "condition_variable", "mutex", "future", "print"});

bool is_mathematics(std::string_view symbol) {
  static constexpr auto names =
      std::to_array<std::string_view>({"ceil", "cos", "exp", "exp2", "floor", "fmod", "log",
                                       "log10", "log2", "pow", "round", "sin", "sqrt", "trunc"});
  return std::ranges::find(names, symbol) != names.end();
}

/// Whether it is of the standard library, of what the compiler calls in its name, or of fmt.
bool is_of_cpp(std::string_view symbol) {
  if (symbol.starts_with("_Zn") || symbol.starts_with("_Zd")) return true;  // new and delete
  if (symbol.starts_with("_ZTI") && symbol.size() == 5) return true;        // of int and its like
  const std::size_t at = symbol.find_first_not_of("NKTVIG", 2);             // _ZNKSt..., _ZTISt...
  const std::string_view scope = symbol.substr(std::min(at, symbol.size()));
  return scope.starts_with("S") || scope.starts_with("3fmt") || scope.starts_with("10__cxxabiv1");
}

std::vector<PlugInLibrary>& remembered() {
  static std::vector<PlugInLibrary> libraries;
  return libraries;
}

template <class T>
const T* at(ElfW(Addr) address) {
  return std::bit_cast<const T*>(address);
}

/// The dynamic section of a library: who it asks for what.
class Imports {
 public:
  explicit Imports(const link_map& library) {
    for (const ElfW(Dyn)* entry = library.l_ld; entry->d_tag != DT_NULL; ++entry) {
      const ElfW(Addr) value = entry->d_un.d_ptr;
      switch (entry->d_tag) {
        case DT_SYMTAB: symbols_ = at<ElfW(Sym)>(value); break;
        case DT_STRTAB: names_ = at<char>(value); break;
        case DT_RELA: moves_ = at<ElfW(Rela)>(value); break;
        case DT_RELASZ: moves_size_ = value; break;
        case DT_JMPREL: calls_ = at<ElfW(Rela)>(value); break;
        case DT_PLTRELSZ: calls_size_ = value; break;
        case DT_REL: readable_ = false; break;
        default: break;
      }
    }
  }

  std::vector<std::string> ways_outside() const {
    if (!readable_ || symbols_ == nullptr || names_ == nullptr) return {"what can't be read"};
    std::vector<std::string> ways;
    add(ways, moves_, moves_size_);
    add(ways, calls_, calls_size_);
    std::ranges::sort(ways);
    ways.erase(std::unique(ways.begin(), ways.end()), ways.end());
    return ways;
  }

 private:
  void add(std::vector<std::string>& ways, const ElfW(Rela) * entries, std::size_t bytes) const {
    for (std::size_t i = 0; entries != nullptr && i < bytes / sizeof(*entries); ++i) {
      const ElfW(Sym)& symbol = symbols_[ELF64_R_SYM(entries[i].r_info)];
      const std::string_view name = names_ + symbol.st_name;
      if (symbol.st_shndx == SHN_UNDEF && !name.empty() && leads_outside(name)) {
        ways.emplace_back(name);
      }
    }
  }

  const ElfW(Sym) * symbols_ = nullptr;
  const char* names_ = nullptr;
  const ElfW(Rela) * moves_ = nullptr;
  const ElfW(Rela) * calls_ = nullptr;
  std::size_t moves_size_ = 0;
  std::size_t calls_size_ = 0;
  bool readable_ = sizeof(void*) == 8;
};

struct DataSearch {
  const link_map* library;
  PlugInLibrary* found;
};

/// Its variables: the segment that may be written.
int find_data(dl_phdr_info* info, std::size_t, void* argument) {
  const DataSearch& search = *static_cast<DataSearch*>(argument);
  if (info->dlpi_addr != search.library->l_addr) return 0;
  for (int i = 0; i < info->dlpi_phnum; ++i) {
    const ElfW(Phdr)& part = info->dlpi_phdr[i];
    if (part.p_type != PT_LOAD || (part.p_flags & PF_W) == 0) continue;
    search.found->data_from = at<char>(info->dlpi_addr + part.p_vaddr);
    search.found->data_to = search.found->data_from + part.p_memsz;
  }
  return 1;
}

}  // namespace

bool leads_outside(std::string_view symbol) {
  const auto has = [symbol](std::string_view part) { return symbol.find(part) != symbol.npos; };
  if (!symbol.starts_with("_Z")) {
    const bool of_exceptions = symbol.starts_with("__cxa_") || symbol.starts_with("__gxx_") ||
                               symbol.starts_with("_Unwind_");
    return !of_exceptions && !is_mathematics(symbol) &&
           std::ranges::find(harmless, symbol) == harmless.end();
  }
  if (has("8lockstep")) return false;  // what a lock may call of ours, it may call
  return !is_of_cpp(symbol) || std::ranges::any_of(harmful, has);
}

void remember_library(void* handle) {
  link_map* library = nullptr;
  PlugInLibrary found;
  if (dlinfo(handle, RTLD_DI_LINKMAP, static_cast<void*>(&library)) == 0) {
    found.ways_outside = Imports(*library).ways_outside();
    DataSearch search{library, &found};
    dl_iterate_phdr(find_data, &search);
  } else {
    found.ways_outside = {"what can't be read"};
  }
  remembered().push_back(std::move(found));
}

const std::vector<PlugInLibrary>& plug_in_libraries() {
  return remembered();
}

}  // namespace lockstep
