#include "programs/deployment/services/database_setup.hpp"

#include <fmt/core.h>

#include <filesystem>
#include <fstream>

#include "formats/history/detect.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/gzip.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// What the files of a dump expect of the server, and what they create themselves.
struct DumpNames {
  Words owners;
  Words created_users;
  Words created_databases;
  bool manages_accounts = false;
};

std::string first_bytes_of(const std::string& path) {
  std::string head(8, '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  return head;
}

/// pg_dump writes each of these statements on a line of its own.
void add_names_in_line(std::string_view line, DumpNames& names) {
  constexpr std::size_t longest_statement = 2000;
  const std::string start = in_upper_case(line.substr(0, line.find(' ')));
  if (line.size() > longest_statement ||
      !is_any_of(start, {"ALTER", "CREATE", "DROP", "FLUSH", "GRANT", "REVOKE", "SET"}))
    return;
  const std::string upper = in_upper_case(line);
  names.manages_accounts |= is_any_of(start, {"GRANT", "REVOKE"});
  for (const char* phrase : {"CREATE USER ", "REPLACE USER ", "ALTER USER ", "DROP USER ",
                             "CREATE ROLE ", "SET PASSWORD ", "FLUSH PRIVILEGES"})
    names.manages_accounts |= has_part(upper, phrase);
  const auto add_name_after = [&](std::string_view phrase, Words& list) {
    const std::size_t at = upper.rfind(phrase);
    if (at == std::string::npos) return;
    const std::string_view rest = line.substr(at + phrase.size());
    const Words words = split_command(rest.substr(0, rest.find_first_of(";,")));
    if (words.empty()) return;
    const std::string name(stripped(words.front(), "`"));
    add_once(list, has_part("\"'`", rest.substr(0, 1)) ? name : protocols::to_lower(name));
  };
  for (const char* phrase : {" OWNER TO ", " AUTHORIZATION ", " FOR ROLE "})
    add_name_after(phrase, names.owners);
  if (start == "GRANT") add_name_after(" TO ", names.owners);
  if (start == "REVOKE") add_name_after(" FROM ", names.owners);
  for (const char* phrase : {"CREATE ROLE ", "CREATE USER "})
    add_name_after(phrase, names.created_users);
  add_name_after("CREATE DATABASE ", names.created_databases);
}

DumpNames names_in_files(const Words& files) {
  constexpr std::size_t largest_unpacked = std::size_t{1} << 30;
  DumpNames names;
  for (const std::string& file : files) {
    std::string text = read_file(file).value_or("");
    if (is_gzip(text)) text = gunzip(text, largest_unpacked).value_or("");
    for (std::string_view rest = text; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      add_names_in_line(stripped(line), names);
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    }
  }
  std::erase_if(names.owners, [&](const std::string& name) {
    return is_any_of(name, {"public", "current_user", "session_user", "default"}) ||
           name.starts_with("pg_") || std::ranges::count(names.created_users, name) > 0;
  });
  return names;
}

programs::Program init_program(const NodeGroup& service, const std::string& node,
                               const std::string& file) {
  const ServiceKind& kind = *service.kind;
  const std::string head = first_bytes_of(file);
  programs::Program program = client_program(service, node, kind.init, {{"file", file}});
  if (file.ends_with(".sh")) {
    program.argv = {"/bin/sh", "-c", R"(exec `command -v bash || echo sh` -e "$0")", file};
    for (const auto& [name, value] : service.init_environment)
      program.environment.push_back(fmt::format("{}={}", name, value));
    add_client_variables(program, service, node);
  } else if (is_gzip(head)) {
    program = client_program(service, node, {}, {});
    program.argv.insert(program.argv.begin(),
                        {"/bin/sh", "-c", R"(gzip -t "$0" && gzip -dc "$0" | "$@")", file});
  } else if (kind.init.front() == "<{file}") {
    program = client_program(service, node, {}, {});
    program.argv.insert(program.argv.begin(), {"/bin/sh", "-c", R"(exec "$@" <"$0")", file});
  } else if (!kind.restore.empty() && head.starts_with(kind.archive_magic)) {
    program = tool_program(service, node, kind.restore, {{"file", file}});
  }
  if (program.container) program.container->mounts.push_back({.source = file, .target = file});
  return program;
}

std::string mysql_literal(const std::string& value) {
  std::string quoted = "'";
  for (const char c : value) quoted.append(c == '\'' || c == '\\' ? 2 : 1, c);
  return quoted + "'";
}

/// An init file may create 'ann'@'%' itself, or expect it as in the official images. The host '%.%'
/// also matches every node, and collides with neither.
void add_account_steps(const NodeGroup& service, const std::string& node, const DumpNames& names,
                       std::vector<PreparationStep>& steps) {
  const ServiceKind& kind = *service.kind;
  if (kind.create_account.empty() || service.image) return;
  if (!kind.enable_accounts.empty()) {
    if (!names.manages_accounts) return;
    steps.push_back({"enabling accounts", tool_program(service, node, kind.enable_accounts)});
  }
  Variables logins = service.access.other_passwords;
  logins.emplace(logins.begin(), service.access.user, service.access.password);
  for (const auto& login : logins) {
    const bool is_in_dump = std::ranges::any_of(names.created_users, [&](const std::string& name) {
      return stripped(split_once(name, '@').first, "`") == login.first;
    });
    const Variables values{
        {"account", mysql_literal(login.first) + (is_in_dump ? "@'%.%'" : "@'%'")},
        {"secret", mysql_literal(login.second)}};
    steps.push_back({"creating the user " + login.first,
                     tool_program(service, node, kind.create_account, values)});
  }
}

}  // namespace

std::vector<PreparationStep> database_steps(const NodeGroup& service, const std::string& node) {
  const ServiceKind& kind = *service.kind;
  std::vector<PreparationStep> steps;
  if (kind.init.empty()) return steps;
  const auto create_database = [&](const std::string& name, bool may_fail) {
    NodeGroup other = service;
    other.access.database = name;
    if (name == kind.database || service.image || kind.create_database.empty()) return;
    steps.push_back({"creating the database " + name,
                     tool_program(other, node, kind.create_database), may_fail});
  };
  const auto create_user = [&](const std::string& name) {
    if (kind.create_user.empty() || name == service.access.user || has_part(name, "\"")) return;
    steps.push_back({"creating the user " + name,
                     client_program(service, node, kind.create_user, {{"name", name}}), true});
  };
  const DumpNames names = names_in_files(service.init_files);
  NodeGroup target = service;
  if (std::ranges::count(names.created_databases, service.access.database) > 0) {
    target.access.database = kind.database;  // The dump connects to its own database.
  }
  add_account_steps(service, node, names, steps);
  create_database(target.access.database, false);
  if (!kind.setup.empty() && !service.image)
    steps.push_back({"setting up " + node, client_program(target, node, kind.setup, {})});
  std::ranges::for_each(names.owners, create_user);
  for (const std::string& file : service.init_files)
    steps.push_back({std::filesystem::path(file).filename(), init_program(target, node, file)});
  if (!service.image) std::ranges::for_each(service.access.other_users, create_user);
  for (const std::string& name : service.access.other_databases) create_database(name, true);
  return steps;
}

}  // namespace lockstep::deployment
