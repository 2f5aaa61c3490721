// Two copies of redis-setpx that differ only in their settings and their declared traits.
#include <lockstep/plugin.hpp>
#include <lockstep/redis.hpp>

#include "backends/redis/locks/set_px.hpp"

LOCKSTEP_PLUGIN(plugin) {
  using namespace lockstep;
  Backend unrelated = redis::entry({"unrelated-settings", "has no traits", "this test"},
                                   {{"session", Duration(1h), "unused"},
                                    {"keepalive", Duration(1h), "unused"},
                                    {"masters", std::int64_t{3}, "unused"}});
  unrelated.connect = redis::make_lock<redis::SetPxLock>;

  Backend declared = redis::entry({"declared-session", "is held by a session", "this test"});
  declared.claims.held_by_session = true;
  declared.connect = redis::make_lock<redis::SetPxLock>;

  plugin.locks = {unrelated, declared};
}
