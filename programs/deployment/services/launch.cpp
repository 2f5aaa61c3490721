#include "programs/deployment/services/launch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "formats/text/shell_word.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/services/preparation.hpp"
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
  const Words words = split_command(command);
  return command.find_first_of("$|&;<>*`\n") != std::string::npos ||
         (!words.empty() && has_part(words.front(), "="));
}

/// The position of the brace that closes the one at `open`.
std::size_t closing_brace(std::string_view text, std::size_t open) {
  int depth = 0;
  for (std::size_t i = open; i < text.size(); ++i) {
    if (text[i] == '{') ++depth;
    if (text[i] == '}' && --depth == 0) return i;
  }
  return std::string_view::npos;
}

Variables placeholders_of(const NodeGroup& service, const std::string& node) {
  Words arguments;
  for (const std::string& word : service.arguments) arguments.push_back(shell_word(word));
  return {{"name", node},
          {"number", node == service.name ? "1" : node.substr(service.name.size() + 1)},
          {"group", service.name},
          {"replicas", std::to_string(service.replicas)},
          {"data", programs::data_dir},
          {"args", fmt::format("{}", fmt::join(arguments, " "))}};
}

/// A shell's ${name} is no placeholder.
std::string fill_in_node(const std::string& text, const NodeGroup& service,
                         const std::string& node) {
  const std::string listed = with_each_node(text, service);
  const Variables values = placeholders_of(service, node);
  std::string filled;
  std::string_view rest = listed;
  for (std::size_t at = rest.find("${"); at != std::string_view::npos; at = rest.find("${")) {
    filled += fill_in(rest.substr(0, at), values) + "${";
    rest.remove_prefix(at + 2);
  }
  return filled + fill_in(rest, values);
}

Variables access_values(const NodeGroup& service, const std::string& node) {
  const Access& access = service.access;
  return {{"data", programs::data_dir},          {"host", node},
          {"port", std::to_string(access.port)}, {"user", access.user},
          {"password", access.password},         {"database", access.database}};
}

/// Runs the words in the image, with the image's own variables.
programs::Program image_program(const GroupImage& image, Words argv,
                                const std::vector<programs::Mount>& mounts = {}) {
  programs::Program program{
      .argv = std::move(argv),
      .environment = workers::deterministic_variables(),
      .working_directory = image.working_directory,
      .container = programs::Container{image.loaded.root, mounts, image.account.user,
                                       image.account.group, image.has_init}};
  Variables variables{{"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
                      {"HOME", image.account.home}};
  for (const std::string& variable : image.loaded.environment)
    variables.push_back(split_once(variable, '='));
  set_environment(program, variables);
  return program;
}

/// Lets the client run in the service's image, if that has one.
bool move_into_image(programs::Program& client, const NodeGroup& service) {
  if (!service.image) return false;
  const ServiceKind& kind = *service.kind;
  programs::Program moved = image_program(*service.image, {});
  Words path;
  for (const std::string& variable : moved.environment) {
    if (variable.starts_with("PATH=")) path = split_at(split_once(variable, '=').second, ':');
  }
  const bool has_choice = client.argv.front() == kind.client.front() && !kind.image_clients.empty();
  for (const std::string& command : has_choice ? kind.image_clients : Words{client.argv.front()}) {
    moved.argv = split_command(command);
    const auto has_program = [&](const std::string& directory) {
      return !service.image->loaded.find(directory + "/" + moved.argv.front()).empty();
    };
    if (std::ranges::none_of(path, has_program)) continue;
    const Words given = moved.argv;
    std::copy_if(client.argv.begin() + 1, client.argv.end(), std::back_inserter(moved.argv),
                 [&](const std::string& word) { return std::ranges::count(given, word) == 0; });
    client = std::move(moved);
    return true;
  }
  return false;
}

/// The check runs beside the program, as an orphan, so that only an init process sees it end.
void add_health_check(programs::Program& program, const std::string& command) {
  const std::string script = fmt::format(
      R"(( (until sh -c "$0" >/dev/null 2>&1; do sleep 1; done; echo '{}') & ); exec "$@")",
      healthy_line);
  program.argv.insert(program.argv.begin(), {"/bin/sh", "-c", script, command});
}

/// A run ends before HotSpot's optimizing compiler has paid for itself. The user's options come
/// later, and so override these.
void add_quick_jit(programs::Program& program) {
  if (program.argv.empty() || std::filesystem::path(program.argv.front()).filename() != "java")
    return;
  program.argv.insert(program.argv.begin() + 1,
                      {"-XX:TieredStopAtLevel=1",
                       // The first option would otherwise reduce this default to 48 MB.
                       "-XX:ReservedCodeCacheSize=240m",
                       // A compiler thread runs only while the others wait in a syscall.
                       "-XX:-BackgroundCompilation"});
}

}  // namespace

std::string with_each_node(std::string text, const NodeGroup& service) {
  constexpr std::string_view each = "{each:";
  for (std::size_t open = text.find(each); open != std::string::npos;) {
    const std::size_t close = closing_brace(text, open);
    if (close == std::string::npos) break;
    const std::string item = text.substr(open + each.size(), close - open - each.size());
    Words items;
    for (const std::string& node : node_names_of({service})) {
      items.push_back(fill_in(item, placeholders_of(service, node)));
    }
    const std::string list = fmt::format("{}", fmt::join(items, ","));
    text.replace(open, close + 1 - open, list);
    open = text.find(each, open + list.size());
  }
  return text;
}

programs::Program program_in(const NodeGroup& group, const std::string& command) {
  programs::Program program = workers::program_of(command, group.directory);
  if (!group.is_verbatim && needs_shell(command)) program.argv = {"/bin/sh", "-c", command};
  if (group.ready.port != 0) set_environment(program, {{"PORT", std::to_string(group.ready.port)}});
  Variables variables = group.environment;
  std::erase_if(variables, [&](const auto& one) {
    return group.image && is_any_of(one.first, {"PATH", "HOME"});
  });
  set_environment(program, variables);
  program.data = group.client_data;
  return program;
}

programs::Program own_program(const NodeGroup& group, const std::string& command) {
  const bool has_words = command == group.command && !group.words.empty();
  if (!group.image) {
    programs::Program program = program_in(group, command);
    if (has_words) program.argv = group.words;
    return program;
  }
  const GroupImage& image = *group.image;
  Words argv = image.entrypoint.value_or(image.loaded.entrypoint);
  if (command.empty() && !image.entrypoint) append(argv, image.loaded.command);
  append(argv, has_words              ? group.words
               : needs_shell(command) ? Words{"/bin/sh", "-c", command}
                                      : split_command(command));
  programs::Program program = image_program(image, std::move(argv), image.mounts);
  set_environment(program, group.environment);
  program.data = group.client_data;
  return program;
}

programs::Program main_program(const NodeGroup& group, const std::string& node,
                               const std::string& data, bool has_quick_jit) {
  programs::Program program =
      group.cluster ? cluster_program(group, node, group.command, data)
                    : own_program(group, group.words.empty() ? with_each_node(group.command, group)
                                                             : group.command);
  if (group.image) {
    program.data = data;
    set_environment(program, {{"HOSTNAME", node}});
    if (group.kind != nullptr) append(program.argv, group.arguments);
    program.has_linux_aio = group.kind == nullptr || group.kind->linux_aio;
  }
  if (has_quick_jit) add_quick_jit(program);
  if (!group.ready.command.empty()) add_health_check(program, group.ready.command);
  return program;
}

void add_client_variables(programs::Program& program, const NodeGroup& service,
                          const std::string& node) {
  for (const std::string& variable : service.kind->client_variables)
    set_environment(program, {split_once(fill_in(variable, access_values(service, node)), '=')});
}

programs::Program tool_program(const NodeGroup& service, const std::string& node,
                               const Words& words, const Variables& values) {
  Variables all = access_values(service, node);
  all.insert(all.end(), values.begin(), values.end());
  std::ranges::move(service_scripts(), std::back_inserter(all));
  // The caller's variables must not change how a server runs.
  programs::Program program{
      .argv = {},
      .environment = {"PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin", "LANG=C.UTF-8", "TZ=UTC"},
      .working_directory = service.directory};
  for (const std::string& word : words) {
    if (word == "{words}") {
      append(program.argv, split_command(fill_in("{query}", values)));
    } else if (word == "{server}") {
      program.argv.push_back(find_service_program(*service.kind, service.kind->programs.front()));
    } else {
      program.argv.push_back(fill_in(word, all));
    }
  }
  if (!move_into_image(program, service)) {
    const std::string path = find_service_program(*service.kind, program.argv.front());
    if (!path.empty()) program.argv.front() = path;
  }
  if (service.image) add_client_variables(program, service, node);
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
  program.has_linux_aio = service.kind->linux_aio;
  set_environment(program, service.environment);
  return program;
}

programs::Program cluster_program(const NodeGroup& service, const std::string& node,
                                  const std::string& command, const std::string& data) {
  const bool has_words = command == service.command && !service.words.empty();
  programs::Program program =
      own_program(service, has_words ? command : fill_in_node(command, service, node));
  const Words servers = node_names_of({service});
  Words peers = servers;
  std::erase(peers, node);
  Variables variables{{"LOCKSTEP_NODE", node},
                      {"LOCKSTEP_PEERS", fmt::format("{}", fmt::join(peers, ","))},
                      {"LOCKSTEP_SERVERS", fmt::format("{}", fmt::join(servers, ","))},
                      {"LOCKSTEP_DATA", programs::data_dir}};
  for (const auto& [name, value] : service.environment) {
    variables.emplace_back(name, fill_in_node(value, service, node));
  }
  program.data = data;
  program.is_unprivileged = service.is_unprivileged;
  if (program.is_unprivileged) {  // That user may have no access to the caller's directories.
    if (!service.names_directory) program.working_directory = programs::data_dir;
    variables.emplace(variables.begin(), "HOME", programs::data_dir);
  }
  set_environment(program, variables);
  return program;
}

programs::Program server_program(const NodeGroup& service, const std::string& node,
                                 const std::string& data) {
  if (service.kind == nullptr && !service.cluster && names_data_directory(service)) {
    programs::Program program = cluster_program(service, node, service.command, data);
    if (!service.ready.command.empty()) add_health_check(program, service.ready.command);
    return program;
  }
  if (service.kind == nullptr || service.image) {
    programs::Program program = main_program(service, node, has_data(service) ? data : "");
    if (!service.is_verbatim && !service.cluster)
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
  programs::Program program = service_program(service, node, words, data);
  if (!service.ready.command.empty()) add_health_check(program, service.ready.command);
  return program;
}

}  // namespace lockstep::deployment
