#include "formats/protocols/http_stores/kubernetes_objects.hpp"

#include <algorithm>

#include "formats/proto/kubernetes.pb.h"
#include "formats/protocols/byte_reader.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/http_stores/store_names.hpp"
#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep::protocols {
namespace {

namespace k8s = proto::kubernetes;

constexpr std::string_view envelope_magic("k8s\0", 4);

/// Malformed bytes give an empty message.
template <class Message>
Message parsed_or_empty(std::string_view bytes) {
  Message message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) message.Clear();
  return message;
}

std::vector<Field> fields_of_lease(const k8s::Lease::Spec& spec, WallTime clock) {
  constexpr std::int64_t last_second = 9'000'000'000;
  std::vector<Field> fields{{lease_holder_field, string_value(dotted_bytes(spec.holder()))},
                            {lease_seconds_field, number_value(std::to_string(spec.seconds()))}};
  const std::int64_t seconds = spec.renewed().seconds();
  if (seconds <= 0 || seconds > last_second) return fields;
  const std::string time = format_timestamp(seconds * 1'000'000'000 + spec.renewed().nanos());
  fields.push_back(stored_field(lease_renewal_field, string_value(time), clock));
  return fields;
}

KubernetesBody body_in_protobuf(std::string_view bytes, WallTime clock) {
  const auto envelope = parsed_or_empty<k8s::Envelope>(bytes);
  const std::string& kind = envelope.type().kind();
  if (kind == "Status") {
    const auto status = parsed_or_empty<k8s::Status>(envelope.raw());
    return {.reason = dotted_bytes(status.reason()), .message = dotted_bytes(status.message())};
  }
  if (kind == "DeleteOptions") {
    const auto options = parsed_or_empty<k8s::DeleteOptions>(envelope.raw());
    return {.version = dotted_bytes(options.preconditions().version()),
            .uid = dotted_bytes(options.preconditions().uid())};
  }
  const k8s::Metadata metadata = parsed_or_empty<k8s::Object>(envelope.raw()).metadata();
  KubernetesBody body{dotted_bytes(metadata.name()), dotted_bytes(metadata.space()),
                      dotted_bytes(metadata.version())};
  if (kind == "Lease")
    body.fields = fields_of_lease(parsed_or_empty<k8s::Lease>(envelope.raw()).spec(), clock);
  if (kind != "ConfigMap") return body;
  const auto map = parsed_or_empty<k8s::ConfigMap>(envelope.raw());
  for (const k8s::ConfigMap::Entry& entry : map.data()) {
    body.fields.push_back(stored_field("data." + dotted_bytes(entry.key()),
                                       string_value(dotted_bytes(entry.value())), clock));
  }
  return body;
}

void add_object_fields(const std::string& path, const nlohmann::json& value, WallTime clock,
                       std::vector<Field>& fields) {
  const bool is_in_spec = path == "spec" || path.starts_with("spec.");
  add_leaves(is_in_spec ? path.substr(std::min<std::size_t>(5, path.size())) : path, value, clock,
             fields);
}

/// RFC 6902.
KubernetesBody body_of_json_patch(const nlohmann::json& steps, WallTime clock) {
  KubernetesBody body;
  for (const nlohmann::json& step : elements_of(steps)) {
    std::string path = string_at(step, "path");
    std::ranges::replace(path, '/', '.');
    if (path == ".metadata.resourceVersion") {
      body.version = string_at(step, "value");
    } else if (!path.empty()) {
      add_object_fields(path.substr(1), member_of(step, "value"), clock,
                        string_at(step, "op") == "test" ? body.tests : body.fields);
    }
  }
  return body;
}

KubernetesBody body_in_json(const nlohmann::json& object, WallTime clock) {
  if (object.is_array()) return body_of_json_patch(object, clock);
  if (string_at(object, "kind") == "Status")
    return {.reason = string_at(object, "reason"), .message = string_at(object, "message")};
  if (const nlohmann::json& tests = member_of(object, "preconditions"); tests.is_object())
    return {.version = string_at(tests, "resourceVersion"), .uid = string_at(tests, "uid")};
  const nlohmann::json& metadata = member_of(object, "metadata");
  KubernetesBody body{string_at(metadata, "name"), string_at(metadata, "namespace"),
                      string_at(metadata, "resourceVersion")};
  for (const auto& [name, value] : members_of(object)) {
    if (!is_one_of(name, {"apiVersion", "kind", "metadata"}))
      add_object_fields(name, value, clock, body.fields);
  }
  for (const char* name : {"annotations", "labels", "finalizers"}) {
    if (metadata.contains(name)) add_leaves(name, member_of(metadata, name), clock, body.fields);
  }
  return body;
}

}  // namespace

KubernetesBody read_kubernetes_body(std::string_view bytes, WallTime clock) {
  if (!bytes.starts_with(envelope_magic)) return body_in_json(json_in(bytes), clock);
  return body_in_protobuf(bytes.substr(envelope_magic.size()), clock);
}

std::optional<KubernetesChange> take_kubernetes_change(std::string_view& bytes, bool is_protobuf,
                                                       WallTime clock) {
  if (is_protobuf) {
    ByteReader reader(bytes);
    const std::size_t size = reader.big_endian(4);
    if (bytes.size() < size + 4) return std::nullopt;
    const auto change = parsed_or_empty<k8s::WatchEvent>(reader.take(size));
    bytes = reader.rest();
    return KubernetesChange{change.type(), read_kubernetes_body(change.object().raw(), clock)};
  }
  const std::size_t end = bytes.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  const nlohmann::json change = json_in(bytes.substr(0, end));
  bytes.remove_prefix(end + 1);
  return KubernetesChange{string_at(change, "type"),
                          body_in_json(member_of(change, "object"), clock)};
}

}  // namespace lockstep::protocols
