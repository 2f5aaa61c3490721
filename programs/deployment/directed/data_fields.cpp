#include "programs/deployment/directed/data_fields.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

#include "formats/text/time_in_text.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// A parsed document would have its numbers as doubles, so this takes them from the parser.
class FieldCollector final : public nlohmann::json_sax<nlohmann::json> {
 public:
  explicit FieldCollector(std::string name) : name_(std::move(name)) {}

  std::map<std::string, std::string> fields;

  bool null() override { return add("null"); }
  bool boolean(bool value) override { return add(value ? "true" : "false"); }
  bool number_integer(number_integer_t value) override { return add(std::to_string(value)); }
  bool number_unsigned(number_unsigned_t value) override { return add(std::to_string(value)); }
  bool number_float(number_float_t, const string_t& digits) override { return add(digits); }
  bool string(string_t& value) override { return add(value); }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t) override {
    constexpr std::size_t deepest_field = 32;
    if (!arrays_.empty() && arrays_.back().name == name_) ++arrays_.back().objects;
    outer_names_.push_back(name_);
    is_empty_ = true;
    return outer_names_.size() <= deepest_field;
  }
  bool key(string_t& key) override {
    name_ = outer_names_.back() + (outer_names_.back().empty() ? "" : ".") + key;
    return true;
  }
  bool end_object() override {
    name_ = std::move(outer_names_.back());
    outer_names_.pop_back();
    return !is_empty_ || add("{}");
  }
  /// Without brackets, an element could move between two inner arrays unseen.
  bool start_array(std::size_t) override {
    if (!arrays_.empty() && arrays_.back().name == name_) add("[");
    arrays_.push_back({name_});
    is_empty_ = true;
    return true;
  }
  bool end_array() override {
    const OpenArray array = std::move(arrays_.back());
    arrays_.pop_back();
    for (const auto& [name, owners] : array.owners) {
      if (std::set(owners.begin(), owners.end()).size() < array.objects)
        fields[name + ".(elements)"] += fmt::format("{};", fmt::join(owners, " "));
    }
    if (!arrays_.empty() && arrays_.back().name == name_) return add("]");
    return !is_empty_ || add("[]");
  }
  bool parse_error(std::size_t, const std::string&, const nlohmann::json::exception&) override {
    return false;
  }

 private:
  struct OpenArray {
    std::string name{};
    std::size_t objects = 0;
    /// For each member of its objects, the numbers of those that have it.
    std::map<std::string, std::vector<std::size_t>> owners{};
  };

  /// The elements of an array share its name.
  bool add(const std::string& text) {
    is_empty_ = false;
    if (!arrays_.empty() && arrays_.back().name != name_)
      arrays_.back().owners[name_].push_back(arrays_.back().objects);
    const auto [field, is_new] = fields.try_emplace(name_, text);
    if (!is_new) field->second += " " + text;
    return true;
  }

  std::string name_;
  std::vector<std::string> outer_names_;
  std::vector<OpenArray> arrays_;
  bool is_empty_ = false;  // The innermost object or array has no value yet.
};

}  // namespace

void mark_current_times(std::string& text, WallTime from, WallTime to) {
  using std::chrono::floor;
  const auto first = floor<std::chrono::seconds>(from.time_since_epoch());
  const auto last = floor<std::chrono::microseconds>(to.time_since_epoch());
  for (std::size_t at = 0; (at = text.find_first_of("0123456789", at)) != std::string::npos;) {
    const std::optional<TimeInText> time = time_at(text, at);
    if (time && time->has_date && time->value >= first && time->value - time->resolution <= last) {
      text.replace(at, time->length, current_time);
    } else {
      at += time ? time->length : 1;
    }
  }
}

void add_data_field(DataItem& item, const std::string& name, const std::string& text) {
  const std::string_view value = stripped(text);
  FieldCollector collector(name);
  const bool is_structured = value.starts_with('{') || value.starts_with('[');
  if (is_structured && nlohmann::json::sax_parse(value, &collector)) {
    item.fields.merge(collector.fields);
  } else if (!text.empty()) {
    item.fields[name] = value;
  }
}

}  // namespace lockstep::deployment
