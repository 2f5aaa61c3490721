#include "programs/deployment/launch.hpp"

#include <algorithm>
#include <filesystem>

#include "programs/deployment/text.hpp"
#include "programs/workers/command.hpp"

namespace lockstep::deployment {
namespace {

void append(Words& words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
}

void set_environment(programs::Program& program, const Variables& variables) {
  for (const auto& [name, value] : variables) {
    const std::string prefix = name + "=";
    std::erase_if(program.environment,
                  [&](const std::string& old) { return old.starts_with(prefix); });
    program.environment.push_back(prefix + value);
  }
}

bool needs_shell(const std::string& command) {
  const Words words = workers::split_command(command);
  return command.find_first_of("$|&;<>*`\n") != std::string::npos ||
         (!words.empty() && has_part(words.front(), "="));
}

}  // namespace

programs::Program program_in(const NodeGroup& group, const std::string& command) {
  programs::Program program = workers::program_of(command, group.directory);
  if (needs_shell(command)) program.argv = {"/bin/sh", "-c", command};
  if (group.ready.port != 0) set_environment(program, {{"PORT", std::to_string(group.ready.port)}});
  set_environment(program, group.environment);
  return program;
}

programs::Program tool_program(const NodeGroup& service, const std::string& node,
                               const Words& words, const Variables& values) {
  const Access& access = service.access;
  Variables all{{"data", programs::data_dir},          {"host", node},
                {"port", std::to_string(access.port)}, {"user", access.user},
                {"password", access.password},         {"database", access.database}};
  all.insert(all.end(), values.begin(), values.end());
  // The caller's variables must not change how a server runs.
  programs::Program program{
      .argv = {},
      .environment = {"PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin", "LANG=C.UTF-8", "TZ=UTC"},
      .working_directory = service.directory};
  for (const std::string& word : words) {
    if (word == "{words}") {
      append(program.argv, workers::split_command(fill_in("{query}", values)));
    } else {
      program.argv.push_back(fill_in(word, all));
    }
  }
  program.argv.front() = find_service_program(*service.kind, program.argv.front());
  return program;
}

programs::Program client_program(const NodeGroup& service, const std::string& node,
                                 const Words& words, const Variables& values) {
  const ServiceKind& kind = *service.kind;
  Words all = kind.client;
  if (!service.access.password.empty()) append(all, kind.client_with_password);
  if (!service.access.certificate.empty()) append(all, kind.client_with_tls);
  append(all, words);
  return tool_program(service, node, all, values);
}

programs::Program service_program(const NodeGroup& service, const std::string& node,
                                  const Words& words, const std::string& data) {
  programs::Program program = tool_program(service, node, words);
  program.working_directory = programs::data_dir;
  program.data = data;
  program.is_unprivileged = true;  // PostgreSQL and MariaDB refuse to run as root.
  set_environment(program, service.environment);
  return program;
}

programs::Program server_program(const NodeGroup& service, const std::string& node,
                                 const std::string& data) {
  if (service.kind == nullptr) {
    programs::Program program = program_in(service, service.command);
    set_environment(program, {{"LOCKSTEP_NODE", node}});
    return program;
  }
  const ServiceKind& kind = *service.kind;
  const Access& access = service.access;
  Words words = kind.command;
  if (!access.password.empty()) append(words, kind.with_password);
  if (access.user != kind.user) append(words, kind.with_user);
  if (!access.certificate.empty()) append(words, kind.with_tls);
  append(words, service.arguments);
  return service_program(service, node, words, data);
}

}  // namespace lockstep::deployment
