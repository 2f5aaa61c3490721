// Redis locks that try to leave state behind for the next run, or that fail in a few runs.
#include <lockstep/plugin.hpp>
#include <lockstep/redis.hpp>

#include <cstdlib>
#include <string>
#include <vector>

#include "tests/sdk/plugins/release_hook.hpp"

namespace lockstep {
namespace {

/// More releases than two runs make, and fewer than fifty runs make.
constexpr int many = 1000;

/// Changes its behavior after many releases, which comparing two consecutive runs cannot detect.
void changes_later(Env& env) {
  static int releases = 0;
  if (++releases > many) (void)env.random().next();
}

/// The same, with the state on the heap instead of in a variable of the library.
std::vector<int>& heap_state = *new std::vector<int>(1);
void changes_later_on_the_heap(Env& env) {
  if (++heap_state.front() > many) (void)env.random().next();
}

/// Initializes a static lazily, as is common for tables and strings.
void uses_a_lazy_static(Env&) {
  static const std::string text(100, 'x');
  if (text.size() != 100) std::abort();
}

/// True in about one of twenty 60 s runs.
bool is_rare(Env& env) {
  return env.random().below(1200) == 0;
}
void only_draws(Env& env) {
  (void)is_rare(env);
}
void crashes_rarely(Env& env) {
  if (is_rare(env)) std::abort();
}
void loops_rarely(Env& env) {
  if (!is_rare(env)) return;
  for (volatile int i = 0;;) i = i + 1;
}
void overwrites_rarely(Env& env) {
  if (!is_rare(env)) return;
  for (char* at = reinterpret_cast<char*>(&heap_state);; ++at) *at = 'x';
}

/// Leaks 1 MiB at each release.
void leaks(Env&) {
  static std::vector<char>* last = nullptr;
  last = new std::vector<char>(std::size_t{1} << 20, 'x');
  if (last->empty()) std::abort();
}

}  // namespace
}  // namespace lockstep

LOCKSTEP_PLUGIN(plugin) {
  using namespace lockstep;
  Backend twin = redis::entry({"redis-twin", "redis-setpx once more", "tests/plugins"});
  twin.connect = redis::make_lock<redis::SetPxLock>;
  plugin.locks.push_back(twin);
  plugin.locks.push_back(lock_named<changes_later>("changes-later"));
  plugin.locks.push_back(lock_named<changes_later_on_the_heap>("changes-later-on-the-heap"));
  plugin.locks.push_back(lock_named<uses_a_lazy_static>("lazy-static"));
  plugin.locks.push_back(lock_named<only_draws>("redis-rare"));
  plugin.locks.push_back(lock_named<crashes_rarely>("crashes-rarely"));
  plugin.locks.push_back(lock_named<loops_rarely>("loops-rarely"));
  plugin.locks.push_back(lock_named<overwrites_rarely>("overwrites-rarely"));
  plugin.locks.push_back(lock_named<leaks>("leaks"));
}
