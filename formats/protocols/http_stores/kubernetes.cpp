// The verbs of Kubernetes' API server. An object's name is "resource/namespace/name".
// https://kubernetes.io/docs/reference/using-api/api-concepts/
#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "core/cut.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/http_stores/kubernetes_objects.hpp"
#include "formats/protocols/http_stores/store_call.hpp"
#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

/// /apis/GROUP/VERSION/namespaces/SPACE/RESOURCE/NAME/PART, or the same below /api/v1.
struct ResourcePath {
  explicit ResourcePath(const std::string& path) {
    std::vector<std::string> words;
    for (const auto word : std::views::split(path, '/')) {
      if (!word.empty()) words.emplace_back(word.begin(), word.end());
    }
    const auto at = [&](std::size_t index) { return index < words.size() ? words[index] : ""; };
    if (at(0) != "api" && at(0) != "apis") return;
    if (at(0) == "apis") group = at(1);
    std::size_t next = at(0) == "apis" ? 3 : 2;
    if (at(next) == "namespaces" && !is_one_of(at(next + 2), {"", "status", "finalize"})) {
      space = at(next + 1);
      next += 2;
    }
    resource = at(next);
    name = at(next + 1);
    part = at(next + 2);
  }

  std::string object() const { return resource + "/" + (space.empty() ? "" : space + "/") + name; }

  std::string group;
  std::string space;
  std::string resource;  // empty for discovery
  std::string name;
  std::string part;  // a subresource, such as "status"
};

/// Many other servers have paths below /api/v1, so most of those need another sign.
bool is_kubernetes_request(const WholeHttpMessage& request, bool is_known) {
  if (is_known) return true;
  const std::string target = RequestTarget(request.target).path;
  const ResourcePath path(target);
  if (path.group.find('.') != std::string::npos) return true;
  if (!path.space.empty() && (is_one_of(path.group, {"apps", "batch", "policy", "autoscaling"}) ||
                              is_one_of(path.resource, {"configmaps", "pods", "endpoints"})))
    return true;
  const bool has_sign = request.header("host").ends_with(":6443") ||
                        request.header("user-agent").find(" kubernetes/") != std::string::npos;
  return has_sign && (target.starts_with("/api") || target.starts_with("/version") ||
                      target.starts_with("/openapi/") || target.ends_with("z"));
}

std::string kubernetes_verb(const std::string& method, const RequestTarget& target,
                            const ResourcePath& path) {
  if (method == "POST") return "create";
  if (method == "PUT") return "update";
  if (method == "PATCH") return "patch";
  if (method == "DELETE") return path.name.empty() ? "deletecollection" : "delete";
  if (is_one_of(to_lower(target["watch"]), {"true", "1"})) return "watch";
  return path.name.empty() ? "list" : "get";
}

/// A write is conditional only if its body has a version. An update without one succeeds for most
/// resources, as any patch without one does.
DataAccess kubernetes_access(const std::string& verb, const ResourcePath& path,
                             KubernetesBody body) {
  using Kind = DataAccess::Kind;
  const bool creates = verb == "create" && path.part.empty();
  const Kind kind = creates                                     ? Kind::create
                    : verb.starts_with("delete")                ? Kind::remove
                    : is_one_of(verb, {"get", "list", "watch"}) ? Kind::read
                                                                : Kind::overwrite;
  DataAccess access{kind, path.object()};
  if (!creates && path.name.empty()) cover_prefix(access);
  if (!creates && !body.version.empty())
    access.where.push_back({"resourceVersion", string_value(body.version)});
  if (!body.uid.empty()) access.where.push_back({"uid", string_value(body.uid)});
  if (kind != Kind::remove && path.resource != "secrets") {
    std::ranges::move(body.tests, std::back_inserter(access.where));
    access.values = std::move(body.fields);
  }
  access.is_conditional = (creates && !path.name.empty()) || !access.where.empty();
  return access;
}

/// Each shape is a point. The names of most objects are generated, and a controller lists and
/// watches dozens of built-in resources to fill its caches.
std::string subject_of_shape(const std::string& verb, const ResourcePath& path) {
  if (path.resource == "leases")
    return path.resource + (path.name.empty() ? "" : "/" + without_ids(path.name));
  const bool is_custom =
      path.group.find('.') != std::string::npos && !path.group.ends_with(".k8s.io");
  const bool fills_cache =
      is_one_of(verb, {"list", "watch"}) && !is_custom && path.resource != "configmaps";
  return fills_cache ? "a built-in resource" : path.resource;
}

void describe_kubernetes_request(const WholeHttpMessage& request, Event& event) {
  const RequestTarget target(request.target);
  ResourcePath path(target.path);
  if (path.resource.empty()) {
    event.action = Event::Action::setup;
    event.name = request.method;
    event.shape = event.text = request.method + " " + dotted_bytes(target.path);
    return;
  }
  const std::string verb = kubernetes_verb(request.method, target, path);
  KubernetesBody body = read_kubernetes_body(request.body, event.clock);
  if (verb == "create" && path.name.empty()) path.name = body.name;
  const DataAccess access = kubernetes_access(verb, path, std::move(body));
  if (!target.has("dryRun")) event.accesses = {access};
  if (verb == "watch") event.action = Event::Action::subscribe;
  const std::string part = path.part.empty() ? "" : "/" + path.part;
  const bool shows_condition = verb != "create";
  event.name = ascii_upper(verb);
  event.text = verb + " " + dotted_bytes(access.object + part) +
               (shows_condition ? condition_text(access, false) : "") + values_text(access);
  event.shape = verb + " " + subject_of_shape(verb, path) + part +
                (shows_condition ? condition_text(access, true) : "");
}

std::vector<Field> shown_fields(KubernetesBody body, const Event& event) {
  if (ResourcePath(RequestTarget(event.statement).path).resource == "secrets") body.fields.clear();
  if (!body.version.empty())
    body.fields.insert(body.fields.begin(), {"resourceVersion", string_value(body.version)});
  return std::move(body.fields);
}

void read_kubernetes_reply(const WholeHttpMessage& reply, Event& event) {
  EventResult& result = event.result;
  const bool has_object = !event.accesses.empty() && event.accesses.front().range_end.empty() &&
                          event.action != Event::Action::subscribe;
  if (result.is_ok() && !has_object) return;
  KubernetesBody body = read_kubernetes_body(reply.body, event.clock);
  if (result.is_ok()) {
    // The server has generated the name.
    if (event.accesses.front().object.ends_with('/')) event.accesses.front().object += body.name;
    if (event.action == Event::Action::write) body.fields.clear();
    return set_row(shown_fields(std::move(body), event), result);
  }
  if (!body.reason.empty()) result.code = body.reason;
  result.text = fmt::format("{} {}", reply.status, body.reason);
  if (is_one_of(body.reason, {"NotFound", "AlreadyExists", "Conflict"}))
    return set_no_effect(event);
  append_item(result.text, body.message, ": ");
}

void read_kubernetes_changes(WholeHttpMessage& reply, const Event& watch, EventSink& sink) {
  const bool is_protobuf = reply.header("content-type").find("protobuf") != std::string::npos;
  ResourcePath path(RequestTarget(watch.statement).path);
  std::string_view rest = reply.body;
  while (auto change = take_kubernetes_change(rest, is_protobuf, sink.clock())) {
    if (!is_one_of(change->type, {"ADDED", "MODIFIED", "DELETED"})) continue;
    path.space = change->object.space;
    path.name = change->object.name;
    const std::string what = to_lower(change->type);
    const std::string text =
        fmt::format("learns that {} was {}: {}", dotted_bytes(path.object()), what,
                    assignments(shown_fields(std::move(change->object), watch)));
    sink.complete(
        sink.add({.protocol = Protocol::kubernetes,
                  .action = Event::Action::received,
                  .name = "NOTIFICATION",
                  .shape = fmt::format("notification that one of {} was {}", path.resource, what),
                  .text = cut(text, longest_text),
                  .result = {EventResult::Status::ok}}));
  }
  reply.body.erase(0, reply.body.size() - rest.size());
}

/// A client that asks for protobuf also accepts JSON.
WholeHttpMessage kubernetes_error() {
  return {.status = 504,
          .headers = {{"content-type", "application/json"}},
          .body = R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure",)"
                  R"("message":"Timeout: request did not complete within requested timeout",)"
                  R"("reason":"Timeout","details":{},"code":504})"};
}

}  // namespace

const StoreApi kubernetes_api{Protocol::kubernetes,        is_kubernetes_request, true,
                              describe_kubernetes_request, read_kubernetes_reply, kubernetes_error,
                              read_kubernetes_changes};

}  // namespace lockstep::protocols
