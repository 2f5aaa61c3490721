// The REST API of Amazon S3. https://docs.aws.amazon.com/AmazonS3/latest/API/
#include <algorithm>
#include <charconv>
#include <pugixml.hpp>

#include "core/without_ids.hpp"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/http_stores/store_call.hpp"
#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

/// A signature names its service. The older one, "AWS key:signature", was only S3's.
bool is_s3_request(const WholeHttpMessage& request, bool) {
  const std::string_view login = request.header("authorization");
  const std::string scope = std::string(login) + RequestTarget(request.target)["X-Amz-Credential"];
  return login.starts_with("AWS ") || scope.find("/s3/aws4_request") != std::string::npos ||
         scope.find("/s3express/aws4_request") != std::string::npos;
}

/// "bucket/key". A client may put the bucket in front of the host's name.
std::string s3_object_of(const WholeHttpMessage& request, const RequestTarget& target) {
  const std::string_view host = request.header("host");
  std::size_t end = host.rfind(".s3");
  if (end == std::string_view::npos) end = host.rfind(".localhost");
  if (end != std::string_view::npos) return std::string(host.substr(0, end)) + target.path;
  return target.path.substr(std::min<std::size_t>(1, target.path.size()));
}

/// An SDK may send chunks with signatures or a checksum, within HTTP's own framing.
std::string s3_content_of(const WholeHttpMessage& request) {
  if (!request.header("x-amz-content-sha256").starts_with("STREAMING-")) return request.body;
  std::string content;
  for (std::string_view rest = request.body;;) {
    std::size_t size = 0;
    std::from_chars(rest.data(), rest.data() + rest.size(), size, 16);
    const std::size_t line_end = rest.find("\r\n");
    if (size == 0 || line_end == std::string_view::npos) return content;
    const std::string_view chunk = rest.substr(line_end + 2, size);
    content += chunk;
    rest.remove_prefix(std::min(line_end + chunk.size() + 4, rest.size()));
  }
}

Field etag_field(std::string_view header) {
  std::string tag(header);
  std::erase(tag, '"');
  return {"ETag", string_value(tag)};
}

void add_s3_metadata(const WholeHttpMessage& message, WallTime clock, std::vector<Field>& fields) {
  for (const auto& [name, value] : message.headers) {
    if (name.starts_with("x-amz-meta-"))
      fields.push_back(stored_field(name, string_value(value), clock));
  }
}

DataAccess s3_access(DataAccess::Kind kind, const std::string& object,
                     const WholeHttpMessage& request) {
  DataAccess access{kind, object};
  for (const auto& [name, value] : request.headers) {
    if (name == "if-none-match" && value == "*" && kind == DataAccess::Kind::overwrite) {
      access.kind = DataAccess::Kind::create;
    } else if (name == "if-match" && value != "*") {
      access.where.push_back(etag_field(value));
    } else if (name.starts_with("if-") || name.starts_with("x-amz-if-match")) {
      access.has_other_condition = true;
    } else {
      continue;
    }
    access.is_conditional = true;
  }
  return access;
}

/// Such as "tagging" in "?tagging". The request is then not about the object's content.
std::string s3_subresource(const RequestTarget& target) {
  for (const auto& [name, value] : target.query) {
    if (value.empty() && !is_one_of(name, {"", "prefix", "delimiter", "marker", "start-after",
                                           "versions", "continuation-token", "encoding-type"}))
      return name;
  }
  return "";
}

/// Each function adds the accesses, and returns the name of the operation.
std::string read_object_call(const WholeHttpMessage& request, const RequestTarget& target,
                             const std::string& object, Event& event) {
  using Kind = DataAccess::Kind;
  const auto add = [&](Kind kind) -> DataAccess& {
    return event.accesses.emplace_back(s3_access(kind, object, request));
  };
  const std::string& method = request.method;
  if (target.has("uploads")) return "CreateMultipartUpload";
  if (target.has("uploadId")) {
    if (method == "POST") add(Kind::overwrite);
    return method == "POST"     ? "CompleteMultipartUpload"
           : method == "DELETE" ? "AbortMultipartUpload"
           : method == "PUT"    ? "UploadPart"
                                : "ListParts";
  }
  const std::string part = s3_subresource(target);
  if (!part.empty() || !is_one_of(method, {"GET", "HEAD", "PUT", "DELETE"})) {
    event.is_understood = method == "GET";
    return method + " ?" + part;
  }
  if (method != "PUT") {
    add(method == "DELETE" ? Kind::remove : Kind::read);
    return method == "DELETE" ? "DeleteObject" : method == "GET" ? "GetObject" : "HeadObject";
  }
  DataAccess& write = add(Kind::overwrite);
  const std::string_view source = request.header("x-amz-copy-source");
  if (source.empty()) write.values = fields_of_blob("", s3_content_of(request), event.clock);
  add_s3_metadata(request, event.clock, write.values);
  if (source.empty()) return "PutObject";
  event.accesses.push_back(
      {Kind::read, RequestTarget(source.substr(source.starts_with('/') ? 1 : 0)).path});
  return "CopyObject";
}

std::string read_bucket_call(const WholeHttpMessage& request, const RequestTarget& target,
                             const std::string& bucket, Event& event) {
  const std::string part = s3_subresource(target);
  if (request.method == "POST" && part == "delete") {
    pugi::xml_document list;
    list.load_buffer(request.body.data(), request.body.size());
    for (const pugi::xml_node one : list.child("Delete").children("Object")) {
      DataAccess& access = event.accesses.emplace_back(
          DataAccess{DataAccess::Kind::remove, bucket + "/" + one.child_value("Key")});
      access.is_conditional = !one.child("ETag").empty();
      if (access.is_conditional) access.where = {etag_field(one.child_value("ETag"))};
    }
    return "DeleteObjects";
  }
  if (request.method == "GET" && part.empty() && !bucket.empty()) {
    cover_prefix(event.accesses.emplace_back(
        DataAccess{DataAccess::Kind::read, bucket + "/" + target["prefix"]}));
    return "ListObjects";
  }
  if (is_one_of(request.method, {"GET", "HEAD"})) event.action = Event::Action::setup;
  if (!part.empty() || bucket.empty()) return request.method + " ?" + part;
  return request.method == "PUT"      ? "CreateBucket"
         : request.method == "DELETE" ? "DeleteBucket"
                                      : "HeadBucket";
}

void describe_s3_request(const WholeHttpMessage& request, Event& event) {
  const RequestTarget target(request.target);
  std::string object = s3_object_of(request, target);
  const std::size_t slash = object.find('/');
  const bool has_key = slash != std::string::npos && slash + 1 < object.size();
  if (!has_key) object = object.substr(0, slash);
  const std::string operation = has_key ? read_object_call(request, target, object, event)
                                        : read_bucket_call(request, target, object, event);
  const DataAccess none{.object = object};
  const DataAccess& first = event.accesses.empty() ? none : event.accesses.front();
  event.name = ascii_upper(operation);
  // The keys of a batch are in its body, which may come after the event has its shape.
  event.shape = operation + " " +
                without_ids(operation == "DeleteObjects" ? object : first.object) +
                (has_key ? condition_text(first, true) : "");
  event.text = operation + " " + dotted_bytes(first.object) + condition_text(first, false) +
               values_text(first);
}

void read_s3_reply(const WholeHttpMessage& reply, Event& event) {
  EventResult& result = event.result;
  const bool has_content = event.name == "GETOBJECT" && result.is_ok();
  pugi::xml_document xml;
  if (!has_content) xml.load_buffer(reply.body.data(), reply.body.size());
  // A copy and the completion of an upload may fail after they have sent the status 200.
  if (const pugi::xml_node error = xml.child("Error"); !error.empty() || !result.is_ok()) {
    const std::string code = error.child_value("Code");
    set_no_effect(event);
    result.code = !code.empty()         ? code
                  : reply.status == 404 ? "NoSuchKey"
                  : reply.status == 412 ? "PreconditionFailed"
                  : reply.status == 304 ? "NotModified"
                                        : result.code;
    result.text = std::to_string(reply.status) + " " + result.code;
    if (!is_one_of(result.code, {"NoSuchKey", "PreconditionFailed", "NotModified"}))
      result.status = EventResult::Status::error;
    return;
  }
  std::vector<Field> fields;
  if (event.name == "LISTOBJECTS") {
    std::string keys;
    for (const pugi::xml_node entry : xml.document_element().children())
      append_item(keys, entry.child_value("Key"));
    for (const pugi::xml_node entry : xml.document_element().children("CommonPrefixes"))
      append_item(keys, entry.child_value("Prefix"));
    if (keys.empty()) set_no_effect(event);
    result.text = keys.empty() ? "no objects" : keys;
  }
  if (has_content) fields = fields_of_blob("", reply.body, event.clock);
  add_s3_metadata(reply, event.clock, fields);
  if (!reply.header("etag").empty()) fields.push_back(etag_field(reply.header("etag")));
  set_row(fields, result);
}

WholeHttpMessage s3_error() {
  return {.status = 500,
          .headers = {{"content-type", "application/xml"}},
          .body = R"(<?xml version="1.0" encoding="UTF-8"?><Error><Code>InternalError</Code>)"
                  "<Message>We encountered an internal error. Please try again.</Message></Error>"};
}

}  // namespace

const StoreApi s3_api{Protocol::s3,        is_s3_request, false,
                      describe_s3_request, read_s3_reply, s3_error};

}  // namespace lockstep::protocols
