#include "programs/deployment/config/secrets.hpp"

#include <fmt/core.h>

#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>

#include "formats/history/detect.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/syntax/toml.hpp"
#include "formats/syntax/toml_depth.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr int most_comments = 500;
constexpr std::size_t not_found = std::string::npos;

bool is_in_identifier(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
}

/// A switch or a small number is no secret, whatever its name is. Outside the value of a variable,
/// which `is_literal`, neither is a reference or a placeholder.
bool can_be_secret(std::string_view value, bool is_literal = false) {
  const std::size_t open = value.find('{');
  const std::size_t close = value.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", open + 1);
  const bool has_placeholder =
      open != not_found && close != not_found && close > open + 1 && value[close] == '}';
  return !value.empty() && !has_part(value, hidden_mark) && !has_part(value, "{env.") &&
         (is_literal || (!has_placeholder && !value.starts_with('$'))) &&
         !(value.size() < 6 && number_in<double>(value)) &&
         !is_any_of(in_upper_case(value),
                    {"TRUE", "FALSE", "YES", "NO", "ON", "OFF", "NONE", "TRUST"});
}

/// The short options with which usual clients take a password.
constexpr std::pair<std::string_view, std::string_view> password_options[] = {
    {"mysql", " -p"},       {"mariadb", " -p"}, {"redis-cli", " -a "},
    {"valkey-cli", " -a "}, {"curl", " -u "},   {"curl", " --user "}};

class SecretFinder {
 public:
  /// `name` is that of the variable, header or key that has the text.
  std::string hide(const std::string& name, const std::string& text, bool is_literal = false) {
    std::string rest = hide_password_options(hide_assignments(hide_url_passwords(name, text)));
    if (!may_be_secret(name) || !can_be_secret(text, is_literal)) return rest;
    // A program may send or print the token without the word before it.
    if (text.starts_with("Bearer ") || text.starts_with("Basic "))
      mark(name, split_once(text, ' ').second);
    return mark(name, text);
  }

  /// Rewrites only the strings and comments of a lockstep.toml that may have secrets.
  std::string hide_in_file(const std::string& text) {
    if (!check_toml_key_depth(text)) return text;
    const toml::parse_result parsed = toml::parse(text);
    if (!parsed) return text;
    std::map<std::pair<std::size_t, std::size_t>, std::string> changes;  // by their range of bytes
    Words lines = split_at(text, '\n');
    const auto offset = [&](const toml::source_position& at) {
      std::size_t bytes = 0;
      for (std::size_t i = 0; i + 1 < at.line; ++i) bytes += lines.at(i).size() + 1;
      for (std::size_t column = 1; column < at.column && bytes < text.size(); ++column) {
        for (++bytes; bytes < text.size() && (text[bytes] & 0xc0) == 0x80;) ++bytes;
      }
      return bytes;
    };
    visit(parsed.table(), "", "", [&](const toml::node& node, const std::string& hidden) {
      changes[{offset(node.source().begin), offset(node.source().end)}] = json_quoted(hidden);
    });
    // A line that is commented out may have a secret too. If the file is the same without the rest
    // of a line, that is a comment and no part of a string.
    int checks = 0;
    for (std::size_t at = text.find('#'); at != not_found && checks < most_comments;
         at = text.find('#', at + 1)) {
      const std::string rest = text.substr(at, text.find('\n', at) - at);
      if (!may_be_secret(rest + " ") && !has_part(rest, "@")) continue;
      ++checks;
      const toml::parse_result shorter = toml::parse(std::string(text).erase(at, rest.size()));
      if (!shorter || shorter.table() != parsed.table()) continue;
      changes[{at, at + rest.size()}] = "#";
      at += rest.size();
    }
    std::string result = text;
    for (auto change = changes.rbegin(); change != changes.rend(); ++change)
      result.replace(change->first.first, change->first.second - change->first.first,
                     change->second);
    return result;
  }

  Variables found;

 private:
  template <class Change>
  void visit(const toml::node& node, const std::string& key, const std::string& parent,
             const Change& change) {
    if (const toml::table* table = node.as_table()) {
      for (const auto& [name, value] : *table) visit(value, std::string(name.str()), key, change);
    } else if (const toml::array* items = node.as_array()) {
      std::string option;
      for (const toml::node& item : *items) {
        visit(item, option.starts_with("--") ? option : key, "", change);
        option = item.value_or("");
      }
    } else if (node.is_string() || node.is_integer()) {
      const bool may_have_some =
          is_any_of(parent, {"env", "headers"}) || key.starts_with("--") ||
          is_any_of(key, {"password", "command", "entrypoint", "prepare", "args", "body", "tests",
                          "get", "post", "put", "patch", "delete"});
      const std::string text =
          node.is_string() ? node.value_or("") : std::to_string(node.value_or(std::int64_t{0}));
      const std::string hidden =
          may_have_some ? hide(key, text, parent == "env" || key == "password") : text;
      if (hidden != text) change(node, hidden);
    }
  }

  std::string mark(std::string name, const std::string& value) {
    std::erase_if(name, [](char c) { return !is_in_identifier(c); });
    name = stripped(name, "-");
    for (int number = 1;; ++number) {
      const std::string unique = number == 1 ? name : fmt::format("{}.{}", name, number);
      const std::string* const known = value_in(found, unique);
      if (known == nullptr) found.emplace_back(unique, value);
      if (known == nullptr || *known == value) return fmt::format("{}{}}}", hidden_mark, unique);
    }
  }

  /// Without a password, the user of an HTTP URL is usually a token.
  std::string hide_url_passwords(const std::string& name, std::string text) {
    for (std::size_t at = text.find("://"); at != not_found; at = text.find("://", at + 1)) {
      const std::size_t begin = at + 3;
      std::string rest = text.substr(begin, text.find_first_of(" '\"", begin) - begin);
      // A question mark begins the query, unless it is a part of the password.
      rest = rest.substr(0, rest.find('?', std::min(rest.find_first_of("@/"), rest.size())));
      const std::size_t end = rest.rfind('@');
      const std::size_t colon = rest.find(':');
      const bool is_http = std::string_view(text).substr(0, at).ends_with("https") ||
                           std::string_view(text).substr(0, at).ends_with("http");
      if (end == not_found || (colon > end && !is_http) || rest.find('/') < (is_http ? end : colon))
        continue;
      const std::size_t first = colon < end ? colon + 1 : 0;
      const std::string password = rest.substr(first, end - first);
      if (can_be_secret(password))
        text.replace(begin + first, password.size(), mark(name + "_PASSWORD", password));
    }
    const std::size_t go_address = text.find("@tcp(");
    const std::size_t colon = text.find(':', text.rfind(' ', go_address) + 1);
    if (go_address != not_found && colon < go_address &&
        can_be_secret(text.substr(colon + 1, go_address - colon - 1)))
      text.replace(colon + 1, go_address - colon - 1,
                   mark(name + "_PASSWORD", text.substr(colon + 1, go_address - colon - 1)));
    return text;
  }

  std::string hide_password_options(std::string text) {
    for (const auto& [client, option] : password_options) {
      const std::size_t at = text.find(option, text.find(client));
      if (at == not_found) continue;
      const std::size_t begin =
          std::min(text.find_first_not_of("'\"", at + option.size()), text.size());
      const std::string value = text.substr(begin, text.find_first_of(" ;'\"", begin) - begin);
      if (can_be_secret(value)) text.replace(begin, value.size(), mark("CLIENT_PASSWORD", value));
    }
    return text;
  }

  /// Finds `name=value`, `"name": "value"`, `Name: value` in quotes, and `--name value`.
  std::string hide_assignments(std::string text) {
    for (std::size_t at = 0; at < text.size(); ++at) {
      const std::size_t first = at;
      while (at < text.size() && is_in_identifier(text[at])) ++at;
      const std::string name = text.substr(first, at - first);
      if (!may_be_secret(name) || std::string_view(text).substr(0, first).ends_with(hidden_mark))
        continue;
      if (text.compare(at, 2, "]=") == 0 || text.compare(at, 3, " = ") == 0) ++at;
      const std::string_view rest = std::string_view(text).substr(at);
      const bool is_header =
          rest.starts_with(": ") && first > 0 && has_part("'\"", text.substr(first - 1, 1));
      if (!rest.starts_with('=') && !rest.starts_with("\":") && !is_header &&
          !(rest.starts_with(' ') && name.starts_with("--")))
        continue;
      std::size_t begin = rest.starts_with('=')
                              ? at + (text[at - 1] == ' ' ? 2 : 1)
                              : std::min(text.find_first_not_of(": ", at + 1), text.size());
      const bool is_quoted = begin < text.size() && has_part("'\"", text.substr(begin, 1));
      if (rest.starts_with("\":") && !is_quoted) continue;
      const std::string ends = is_quoted ? text.substr(begin++, 1) : is_header ? "'\"" : " &;'\"\n";
      const std::string value = text.substr(begin, text.find_first_of(ends, begin) - begin);
      if (!can_be_secret(value) || value.starts_with('-')) continue;
      const std::string hidden = mark(name, value);
      text.replace(begin, value.size(), hidden);
      at = begin + hidden.size() - 1;
    }
    return text;
  }
};

std::string restored(std::string text, const Variables& known, bool is_toml) {
  for (std::size_t at = text.find(hidden_mark); at != not_found;) {
    const std::size_t end = std::min(text.find('}', at), text.size());
    const std::string name = text.substr(at + hidden_mark.size(), end - at - hidden_mark.size());
    const std::string* const in_file = value_in(known, name);
    const char* const in_environment = std::getenv(name.c_str());
    std::string value = in_file != nullptr          ? *in_file
                        : in_environment != nullptr ? in_environment
                                                    : "hidden-" + name;
    if (is_toml) value = json_escaped(value);
    text.replace(at, end + 1 - at, value);
    at = text.find(hidden_mark, at + value.size());
  }
  return text;
}

/// The texts that this process has hidden secrets in, by what they have become.
class Originals {
 public:
  static void add(const std::string& hidden, const std::string& original) {
    const std::lock_guard lock(mutex);
    texts[hidden] = original;
  }
  static std::optional<std::string> find(const std::string& hidden) {
    const std::lock_guard lock(mutex);
    return texts.contains(hidden) ? std::optional(texts.at(hidden)) : std::nullopt;
  }

 private:
  static inline std::mutex mutex;
  static inline std::map<std::string, std::string> texts;
};

std::vector<std::string*> commands_in(DeploymentSource& source) {
  std::vector<std::string*> texts{&source.command};
  for (std::string& service : source.services) texts.push_back(&service);
  return texts;
}

}  // namespace

bool may_be_secret(std::string_view name) {
  const std::string upper = in_upper_case(name);
  const Words parts{"PASS", "PWD",     "SECRET", "TOKEN",  "KEY",       "CREDENTIAL",
                    "AUTH", "PRIVATE", "SALT",   "COOKIE", "SIGNATURE", "WEBHOOK"};
  const Words endings{"_FILE", "_PATH", "_DIR", "_METHOD", "_PREFIX", "_HOST"};
  return upper != "PWD" && upper != "OLDPWD" &&
         std::ranges::any_of(parts,
                             [&](const std::string& part) { return has_part(upper, part); }) &&
         std::ranges::none_of(endings,
                              [&](const std::string& ending) { return upper.ends_with(ending); });
}

std::string without_secrets(const std::string& command) {
  return SecretFinder().hide("URL", command);
}

DeploymentSource without_secrets(const DeploymentSource& source) {
  DeploymentSource hidden = source;
  hidden.text = SecretFinder().hide_in_file(source.text);
  if (hidden.text != source.text) Originals::add(source.directory + hidden.text, source.text);
  for (std::string* text : commands_in(hidden)) {
    const std::string original = std::exchange(*text, without_secrets(*text));
    if (*text != original) Originals::add(*text, original);
  }
  SecretFinder finder;
  for (auto& [name, value] : hidden.environment) {
    if (has_part(value, hidden_mark)) continue;
    const std::string original = std::exchange(value, finder.hide(name, value, true));
    if (value != original) Originals::add(value, original);
  }
  return hidden;
}

DeploymentSource with_secrets(const DeploymentSource& source) {
  DeploymentSource whole = source;
  std::vector<std::string*> texts = commands_in(whole);
  for (auto& [name, value] : whole.environment) texts.push_back(&value);
  for (std::string* text : texts) {
    if (has_part(*text, hidden_mark))
      *text = Originals::find(*text).value_or(restored(*text, {}, false));
  }
  if (!has_part(source.text, hidden_mark)) return whole;
  if (const std::optional<std::string> original = Originals::find(source.directory + source.text)) {
    whole.text = *original;
    return whole;
  }
  const std::string bytes =
      read_file(std::filesystem::path(source.directory) / source.file_name).value_or("");
  SecretFinder today;
  today.hide_in_file(decode_text(bytes).value_or(bytes));
  whole.text = restored(source.text, today.found, true);
  Originals::add(source.directory + source.text, whole.text);
  return whole;
}

Variables secrets_in(const Deployment& deployment) {
  SecretFinder finder;
  const auto scan = [&finder](const Variables& variables) {
    for (const auto& [name, value] : variables) finder.hide(name, value);
  };
  scan(deployment.secrets);
  for (const auto* groups : {&deployment.services, &deployment.programs, &deployment.jobs}) {
    for (const NodeGroup& group : *groups) {
      for (const auto& [name, value] : group.environment) finder.hide(name, value, true);
      scan(group.init_environment);
      scan({{"password", group.access.password}, {"command", group.command}});
      for (const std::string& command : group.prepare) finder.hide("command", command);
    }
  }
  for (const Load& load : deployment.loads) {
    finder.hide("command", load.command);
    scan(load.variables);
    if (load.source) {
      finder.hide("command", load.source->tests);
      scan(load.source->headers);
      for (const auto& [name, value] : load.source->environment) finder.hide(name, value, true);
    }
    for (const auto* steps : {&load.setup, &load.steps}) {
      for (const HttpStep& step : *steps) {
        scan(step.headers);
        scan({{"path", step.path}, {"body", step.body}});
      }
    }
  }
  for (const Invariant& invariant : deployment.invariants) {
    if (invariant.probe.kind == Probe::Kind::command) finder.hide("command", invariant.probe.text);
  }
  Variables secrets;
  for (const auto& [name, value] : finder.found) {
    for (const std::string& form : {value, percent_decoded(value)}) {
      if (std::ranges::count(secrets, form, &Variables::value_type::second) == 0)
        secrets.emplace_back(name, form);
    }
  }
  return secrets;
}

}  // namespace lockstep::deployment
