// A plug-in for the tests: locks on Redis that ask nothing of the world outside, so that many of
// their runs are made in one process, and that try to leave something there for the next run.
#include <lockstep/plugin.hpp>
#include <lockstep/redis.hpp>

#include <cstdlib>
#include <string>
#include <vector>

#include "tests/sdk/plugins/deed.hpp"

namespace lockstep {
namespace {

/// More releases than two runs have, and fewer than fifty.
constexpr int many = 1000;

/// Another lock from then on: no two runs in a row would tell.
void tires(Env& env) {
  static int releases = 0;
  if (++releases > many) (void)env.random().next();
}

/// The same, but what it remembers is no variable of the library.
std::vector<int>& remembered = *new std::vector<int>(1);
void tires_on_the_heap(Env& env) {
  if (++remembered.front() > many) (void)env.random().next();
}

/// Made when it is first needed, as tables and texts often are.
void knows_a_text(Env&) {
  static const std::string text(100, 'x');
  if (text.size() != 100) std::abort();
}

/// In one run of a minute in twenty or so.
bool is_rare(Env& env) {
  return env.random().below(1200) == 0;
}
void draws_as_they_do(Env& env) {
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
  for (char* at = reinterpret_cast<char*>(&remembered);; ++at) *at = 'x';
}

/// A megabyte at each release.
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
  plugin.locks.push_back(lock_named<tires>("tires"));
  plugin.locks.push_back(lock_named<tires_on_the_heap>("tires-on-the-heap"));
  plugin.locks.push_back(lock_named<knows_a_text>("knows-a-text"));
  plugin.locks.push_back(lock_named<draws_as_they_do>("redis-rare"));
  plugin.locks.push_back(lock_named<crashes_rarely>("crashes-rarely"));
  plugin.locks.push_back(lock_named<loops_rarely>("loops-rarely"));
  plugin.locks.push_back(lock_named<overwrites_rarely>("overwrites-rarely"));
  plugin.locks.push_back(lock_named<leaks>("leaks"));
}
