#include "formats/protocols/secret_fields.hpp"

#include <algorithm>

namespace lockstep {
namespace {

constexpr std::size_t not_in_text = std::string_view::npos;
constexpr std::size_t shortest_secret = 4;
constexpr std::string_view name_letters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";

/// Drops the separators, so that api_key, api-key and apiKey are alike.
std::string letters_of_name(std::string_view name) {
  std::string letters;
  for (const char letter : name) {
    if (letter >= 'a' && letter <= 'z') letters += letter;
    if (letter >= 'A' && letter <= 'Z') letters += static_cast<char>(letter - 'A' + 'a');
  }
  return letters;
}

void add_if_secret(std::string_view name, std::string_view value, NamedValues& found) {
  if (is_secret_field(name, value)) found.emplace_back(name, value);
}

/// Reads `"name": "value"` and `name = 'value'`. A form or a query has `name=value`.
void add_assigned_values(std::string_view text, bool reads_forms, NamedValues& found) {
  for (std::size_t begin = text.find_first_of(name_letters); begin != not_in_text;) {
    const std::size_t end = text.find_first_not_of(name_letters, begin);
    if (end == not_in_text) return;
    const std::string_view name = text.substr(begin, end - begin);
    const std::size_t sign = text.find_first_not_of("\"' ]", end);
    const std::size_t value = text.find_first_not_of(":=> ", sign);
    if (value != not_in_text && (text[sign] == ':' || text[sign] == '=')) {
      if (text[value] == '"' || text[value] == '\'') {
        const std::string_view rest = text.substr(value + 1);
        add_if_secret(name, rest.substr(0, rest.find(text[value])), found);
      } else if (reads_forms && text[end] == '=' && value == end + 1) {
        const std::string_view rest = text.substr(value);
        add_if_secret(name, rest.substr(0, rest.find_first_of("&; \"'")), found);
      }
    }
    begin = text.find_first_of(name_letters, end);
  }
}

/// A Redis hash is a list of names and values.
void add_from_datum(const Datum& datum, NamedValues& found) {
  add_assigned_values(datum.bytes, true, found);
  for (std::size_t i = 0; i < datum.items.size(); ++i) {
    if (i % 2 == 1) add_if_secret(datum.items[i - 1].bytes, datum.items[i].bytes, found);
    add_from_datum(datum.items[i], found);
  }
}

void add_from_access(const DataAccess& access, const EventResult& result, NamedValues& found) {
  for (const std::vector<Field>* fields : {&access.where, &access.values}) {
    for (const Field& field : *fields) add_if_secret(field.name, field.value.bytes, found);
  }
  // HGET names the field, and its reply has only the value.
  const bool reads_one_field = access.where.size() == 1 && access.where.front().value.is_null();
  if (reads_one_field && result.columns.empty() && !result.rows.empty() && !result.rows[0].empty())
    add_if_secret(access.where.front().name, result.rows[0][0].bytes, found);
}

}  // namespace

bool is_secret_field(std::string_view name, std::string_view value) {
  constexpr std::string_view words[] = {"password",   "passwd",     "passphrase",    "secret",
                                        "token",      "apikey",     "accesskey",     "privatekey",
                                        "sessionkey", "credential", "authorization", "cookie"};
  constexpr std::string_view forms[] = {"s", "key", "hash", "digest", "value"};
  if (value.size() < shortest_secret || value.starts_with("xxxx") ||
      value.find_first_not_of("0123456789.-:+ TZ") == not_in_text)
    return false;
  // The last word says what a field is: token_type is a type, but password_hash is a secret too.
  const std::string letters = letters_of_name(name);
  const auto is_part = [&](std::string_view word) { return letters.find(word) != not_in_text; };
  const auto is_ending = [&](std::string_view word) { return letters.ends_with(word); };
  return std::ranges::any_of(words, is_ending) ||
         (std::ranges::any_of(words, is_part) && std::ranges::any_of(forms, is_ending));
}

NamedValues secret_fields_of(const Event& event) {
  NamedValues found;
  add_assigned_values(event.statement, true, found);
  if (event.protocol == Protocol::mongodb || is_http_store(event.protocol))
    add_assigned_values(event.text, false, found);
  for (const Datum& parameter : event.parameters) add_from_datum(parameter, found);
  for (const DataAccess& access : event.accesses) add_from_access(access, event.result, found);
  for (const std::vector<Datum>& row : event.result.rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (i < event.result.columns.size())
        add_if_secret(event.result.columns[i], row[i].bytes, found);
      add_from_datum(row[i], found);
    }
  }
  return found;
}

std::string without_values(std::string text, const NamedValues& secrets) {
  constexpr std::string_view ellipsis = "…";
  for (const auto& [name, value] : secrets) {
    for (std::size_t at = text.find(value.substr(0, shortest_secret)); at != not_in_text;
         at = text.find(value.substr(0, shortest_secret), at + 1)) {
      const std::string_view rest = std::string_view(text).substr(at);
      const auto same =
          static_cast<std::size_t>(std::ranges::mismatch(value, rest).in1 - value.begin());
      if (same == value.size() || rest.substr(same).starts_with(ellipsis))
        text.replace(at, same, same, 'x');
    }
  }
  return text;
}

std::string without_secret_literals(const std::string& line) {
  NamedValues found;
  add_assigned_values(line, false, found);
  std::string text = without_values(line, found);
  const std::size_t login = text.find("://");
  if (login == not_in_text) return text;
  const std::size_t colon = text.find(':', login + 3);
  const std::size_t host = text.find_first_of("@/ \"'", login + 3);
  if (host != not_in_text && text[host] == '@' && colon < host)
    text.replace(colon + 1, host - colon - 1, host - colon - 1, 'x');
  return text;
}

}  // namespace lockstep
