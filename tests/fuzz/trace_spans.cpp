// OpenTelemetry and Jaeger spans.
#include "tests/fuzz/log_kind.hpp"

void lockstep::fuzz::trace_spans(std::string_view bytes) {
  ensure_history(read_trace_spans, bytes);
}
