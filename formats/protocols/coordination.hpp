#pragma once
// What the decoders of ZooKeeper and etcd have in common.

#include <string>
#include <string_view>

#include "formats/protocols/decoder.hpp"

namespace lockstep::protocols {

/// Keys and values may be any bytes. Those that are not printable ASCII become dots.
std::string dotted_bytes(std::string_view bytes);
/// Appends an item to a list of them, unless the text is too long to be shown already.
void append_item(std::string& text, std::string_view item, std::string_view separator = ", ");

/// Each call is a transaction of its own.
Event& begin_call(EventSink& sink, Event event);
/// The call has failed if `error` is not empty.
void finish_call(EventSink& sink, Event& event, const std::string& error = {});
/// A watch has fired. `name` is the key as people see it, and `change` is "was created" or such.
void add_notification(EventSink& sink, Protocol protocol, const std::string& key,
                      std::string_view name, std::string_view change, bool is_deleted);

}  // namespace lockstep::protocols
