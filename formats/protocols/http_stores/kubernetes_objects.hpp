#pragma once
// The bodies of Kubernetes' API, in JSON and in protobuf.
// https://kubernetes.io/docs/reference/using-api/api-concepts/

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

/// An object, a patch, the options of a deletion, or a Status.
struct KubernetesBody {
  std::string name{};
  std::string space{};  // its namespace
  std::string version{};
  std::string uid{};
  /// Those of `spec` have no prefix. In protobuf, only a Lease and a ConfigMap have any.
  std::vector<Field> fields{};
  std::vector<Field> tests{};  // of a JSON patch
  std::string reason{};        // of a Status
  std::string message{};
};

KubernetesBody read_kubernetes_body(std::string_view bytes, WallTime clock);

struct KubernetesChange {
  std::string type;  // "ADDED", "MODIFIED", "DELETED", "BOOKMARK" or "ERROR"
  KubernetesBody object;
};

/// Takes the first change from the reply to a watch, unless it is incomplete.
std::optional<KubernetesChange> take_kubernetes_change(std::string_view& bytes, bool is_protobuf,
                                                       WallTime clock);

}  // namespace lockstep::protocols
