// The output of an etcd watch.
#include "tests/fuzz/log_kind.hpp"

void lockstep::fuzz::etcd_watch(std::string_view bytes) {
  ensure_history(read_etcd_watch, bytes);
}
