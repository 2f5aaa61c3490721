// C++ exceptions for WebAssembly. Debian's libc++abi for wasm32 is built without them, so this file
// defines the functions that the compiler calls to throw and catch, for a single thread. See "Level
// II" of https://itanium-cxx-abi.github.io/cxx-abi/abi-eh.html.
//
// The browser's engine unwinds the stack. A landing pad with typed catch clauses calls
// _Unwind_CallPersonality to find the matching clause in the function's language-specific data area
// (LSDA). The LSDA has the layout of https://itanium-cxx-abi.github.io/cxx-abi/exceptions.pdf, with
// landing pad indices instead of addresses (llvm/lib/CodeGen/AsmPrinter/EHStreamer.cpp).

#ifdef __wasm__  // other platforms get these functions from the C++ runtime
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <typeinfo>

namespace {

using Destructor = void* (*)(void*);  // on WebAssembly a destructor returns its argument

/// The header before a thrown object. Several ActiveExceptions and exception_ptrs may share it.
struct alignas(std::max_align_t) ExceptionHeader {
  const std::type_info* type;
  Destructor destroy;
  std::size_t references;
};

/// The state of one throw, until its last handler ends. The engine passes a pointer to it.
struct ActiveException {
  ExceptionHeader* header;
  void* caught_as;        // the object, or the base class that the clause catches
  std::int64_t handlers;  // the number of active handlers; negated after a rethrow
  ActiveException* next;  // the next entry in the stack of caught exceptions
};

ActiveException* caught_stack = nullptr;
unsigned uncaught_count = 0;

ExceptionHeader* header_of(void* object) {
  return static_cast<ExceptionHeader*>(object) - 1;
}

void release_reference(ExceptionHeader* header) {
  if (--header->references > 0) return;
  if (header->destroy != nullptr) header->destroy(header + 1);
  std::free(header);
}

[[noreturn]] void start_unwinding(ActiveException* active) {
  ++uncaught_count;
  __builtin_wasm_throw(0, active);  // 0 is the tag for C++ exceptions
}

[[noreturn]] void throw_object(ExceptionHeader* header) {
  auto* active = static_cast<ActiveException*>(std::malloc(sizeof(ActiveException)));
  if (active == nullptr) std::terminate();
  *active = {.header = header, .caught_as = header + 1, .handlers = 0, .next = nullptr};
  start_unwinding(active);
}

/// Mirrors the vtable of __shim_type_info in libc++abi's private_typeinfo.h. Its can_catch()
/// decides whether a catch clause matches a thrown type.
class CatchableType : public std::type_info {
 public:
  ~CatchableType() override;
  virtual void unused_1() const;
  virtual void unused_2() const;
  virtual bool can_catch(const CatchableType* thrown_type, void*& object) const = 0;
};

/// Reads LEB128 numbers: seven bits per byte, least significant first.
class Leb128Reader {
 public:
  explicit Leb128Reader(const std::uint8_t* at) : at_(at) {}

  const std::uint8_t* at() const { return at_; }
  std::uint8_t byte() { return *at_++; }

  std::uint32_t read_unsigned() {
    unsigned bits = 0;
    return read(bits);
  }

  std::int32_t read_signed() {
    unsigned bits = 0;
    const std::uint32_t value = read(bits);
    const bool negative = bits < 32 && (at_[-1] & 0x40U) != 0;
    return static_cast<std::int32_t>(negative ? value | (~std::uint32_t{0} << bits) : value);
  }

 private:
  std::uint32_t read(unsigned& bits) {
    std::uint32_t value = 0;
    std::uint8_t next = 0x80;
    for (; (next & 0x80U) != 0; bits += 7) {
      next = *at_++;
      value |= std::uint32_t{next & 0x7FU} << bits;
    }
    return value;
  }

  const std::uint8_t* at_;
};

/// Returns the selector of the landing pad's first clause that catches the exception. Returns 0 if
/// none does, so that only destructors run.
std::int32_t find_catch_clause(ActiveException& active, const std::uint8_t* lsda,
                               std::uint32_t pad) {
  constexpr std::uint8_t omitted = 0xFF;
  Leb128Reader reader(lsda);
  if (reader.byte() != omitted) std::abort();  // landing pads have no base address
  const std::uint8_t* types = nullptr;
  if (reader.byte() != omitted) {
    const std::uint32_t distance = reader.read_unsigned();
    types = reader.at() + distance;
  }
  reader.byte();  // the call site encoding, which is always LEB128
  const std::uint32_t bytes = reader.read_unsigned();
  const std::uint8_t* actions = reader.at() + bytes;
  std::uint32_t action = 0;
  for (std::uint32_t site = 0; site <= pad; ++site) {
    reader.read_unsigned();  // the landing pad's index
    action = reader.read_unsigned();
  }
  if (action == 0) return 0;
  Leb128Reader clause(actions + action - 1);
  for (;;) {
    const std::int32_t type_number = clause.read_signed();
    if (type_number > 0) {
      const CatchableType* type = nullptr;
      std::memcpy(&type, types - sizeof(type) * static_cast<std::size_t>(type_number),
                  sizeof(type));
      void* object = active.header + 1;
      const auto* thrown_type = static_cast<const CatchableType*>(active.header->type);
      if (type == nullptr || type->can_catch(thrown_type, object)) {  // null means catch (...)
        active.caught_as = object;
        return type_number;
      }
    }
    const std::uint8_t* here = clause.at();
    const std::int32_t next = clause.read_signed();
    if (next == 0) return 0;
    clause = Leb128Reader(here + next);
  }
}

}  // namespace

// The ABI prescribes these names.
// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" {

/// A landing pad sets `index` and `lsda`, and reads `selector` after _Unwind_CallPersonality.
struct LandingPadContext {
  std::uint32_t index;
  const std::uint8_t* lsda;
  std::int32_t selector;
} __wasm_lpad_context;

int _Unwind_CallPersonality(void* active) {
  __wasm_lpad_context.selector = find_catch_clause(
      *static_cast<ActiveException*>(active), __wasm_lpad_context.lsda, __wasm_lpad_context.index);
  return 0;
}

/// Never called. The compiler only takes its address.
int __gxx_personality_wasm0() {
  return 0;
}

void* __cxa_allocate_exception(std::size_t bytes) noexcept {
  auto* header = static_cast<ExceptionHeader*>(std::malloc(sizeof(ExceptionHeader) + bytes));
  if (header == nullptr) std::terminate();
  *header = {.type = nullptr, .destroy = nullptr, .references = 0};
  return header + 1;
}

void __cxa_free_exception(void* object) noexcept {
  std::free(header_of(object));
}

__cxxabiv1::__cxa_exception* __cxa_init_primary_exception(void* object, std::type_info* type,
                                                          Destructor destroy) noexcept {
  *header_of(object) = {.type = type, .destroy = destroy, .references = 0};
  return reinterpret_cast<__cxxabiv1::__cxa_exception*>(header_of(object));
}

[[noreturn]] void __cxa_throw(void* object, std::type_info* type, Destructor destroy) {
  *header_of(object) = {.type = type, .destroy = destroy, .references = 1};
  throw_object(header_of(object));
}

void* __cxa_get_exception_ptr(void* active) noexcept {
  return static_cast<ActiveException*>(active)->caught_as;
}

void* __cxa_begin_catch(void* pointer) noexcept {
  auto* active = static_cast<ActiveException*>(pointer);
  active->handlers = (active->handlers < 0 ? -active->handlers : active->handlers) + 1;
  if (active != caught_stack) {
    active->next = caught_stack;
    caught_stack = active;
  }
  --uncaught_count;
  return active->caught_as;
}

void __cxa_end_catch() {
  ActiveException* active = caught_stack;
  if (active == nullptr) return;
  const bool rethrown = active->handlers < 0;
  active->handlers += rethrown ? 1 : -1;
  if (active->handlers != 0) return;
  caught_stack = active->next;
  if (rethrown) return;  // the exception is still propagating
  release_reference(active->header);
  std::free(active);
}

[[noreturn]] void __cxa_rethrow() {
  if (caught_stack == nullptr) std::terminate();
  caught_stack->handlers = -caught_stack->handlers;
  start_unwinding(caught_stack);
}

// These functions implement std::exception_ptr.

void __cxa_increment_exception_refcount(void* object) noexcept {
  if (object != nullptr) ++header_of(object)->references;
}

void __cxa_decrement_exception_refcount(void* object) noexcept {
  if (object != nullptr) release_reference(header_of(object));
}

void* __cxa_current_primary_exception() noexcept {
  if (caught_stack == nullptr) return nullptr;
  ++caught_stack->header->references;
  return caught_stack->header + 1;
}

void __cxa_rethrow_primary_exception(void* object) {
  if (object == nullptr) return;
  ++header_of(object)->references;
  throw_object(header_of(object));
}

std::type_info* __cxa_current_exception_type() {
  return caught_stack == nullptr ? nullptr
                                 : const_cast<std::type_info*>(caught_stack->header->type);
}

unsigned __cxa_uncaught_exceptions() noexcept {
  return uncaught_count;
}

bool __cxa_uncaught_exception() noexcept {
  return uncaught_count > 0;
}

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
#endif
