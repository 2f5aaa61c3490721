// lockstep doctor: what works here, one line per capability.
#include <fmt/core.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <thread>

#include "backends/backend.hpp"
#include "cli/browse/playground_location.hpp"
#include "cli/output/run_files.hpp"
#include "cli/support/shipped_file.hpp"
#include "cli/verbs.hpp"
#include "engine/build.hpp"
#include "engine/single_run.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/program.hpp"

namespace lockstep {
namespace {

struct Capability {
  std::string name;
  bool present = false;
  std::string detail;
  std::string label{};  // replaces the name in text output; JSON keeps the released name
};

/// Is a program of that name on the PATH?
std::string found_program(const std::string& name) {
  const char* path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string file = fmt::format("{}/{}", folder, name);
    if (::access(file.c_str(), X_OK) == 0) return file;
  }
  return {};
}

/// Runs one small scenario of every lock twice, the second time with the trace on.
Capability deterministic_runs() {
  std::size_t same = 0;
  std::string different;
  for (const Backend& backend : all_backends()) {
    const bool equal = is_deterministic_lock(backend.name);
    if (equal) ++same;
    if (!equal) different += fmt::format(" {}", backend.name);
  }
  return {"deterministic runs", different.empty(),
          different.empty() ? fmt::format("each of {} locks ran twice with the same digest", same)
                            : "two runs gave different digests:" + different};
}

Capability output_folders() {
  const std::string folder =
      (std::filesystem::temp_directory_path() / fmt::format("lockstep-doctor-{}", ::getpid()))
          .string();
  const Checked<void> written = write_output(folder, {{"report.txt", "works\n"}});
  std::error_code ignored;
  if (written) std::filesystem::remove_all(folder, ignored);
  return {"output folders", written.has_value(),
          written ? "written atomically" : written.error().what, "output directories"};
}

Capability real_redis() {
  const std::string server = found_program("redis-server");
  return {
      "real redis", !server.empty(),
      server.empty() ? "to test against the real server: apt-get install redis-server" : server};
}

Capability container_images() {
  const bool has_tools = deployment::is_installed("skopeo") && deployment::is_installed("umoci");
  return {"container images", has_tools,
          has_tools ? "skopeo and umoci are installed" : "apt-get install skopeo umoci"};
}

Capability named_service(const deployment::ServiceKind& kind) {
  const std::string install = deployment::install_command(kind);
  if (&deployment::installed_kind(kind) != &kind)
    return {"service " + kind.names.front(), false, kind.stand_in + " stands in: " + install};
  const std::string missing = deployment::missing_program(kind);
  return {"service " + kind.names.front(), missing.empty(),
          missing.empty() ? deployment::find_service_program(kind, kind.programs.front())
                          : fmt::format("{} is missing: {}", missing, install)};
}

std::string seccomp_profile() {
  return shipped_file("../tools/container/seccomp.json");
}

std::string permission_help() {
  const std::string profile = seccomp_profile();
  return fmt::format(
      "\nhelp: in Docker, run as a non-root user, copy the profile to the host, and add"
      "\n  --security-opt seccomp={}"
      "\n  --security-opt apparmor=unconfined --security-opt systempaths=unconfined"
      "\nhelp: on Ubuntu 24.04, run"
      "\n  sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
      "\nhelp: in a chroot, run as root, and first make the root a mount point"
      "\n  mount --bind DIR DIR",
      profile.empty() ? "seccomp.json" : shell_word(profile));
}

Capability real_programs() {
  const Result<void> possible = programs::check_host_support();
  const std::string missing = programs::missing_host_feature();
  std::string detail = "lockstep test ./worker.py";
  if (!possible) {
    // The error may end with the advice to run this command.
    const std::string& error = possible.error().text;
    detail = error.substr(0, error.find(std::string("; ") + programs::container_permission_help));
    detail += permission_help();
  }
  if (possible && !missing.empty()) {
    detail = fmt::format(
        "limited: this machine does not allow {}\nA run may be inconclusive if a program writes "
        "files, and may not reproduce.{}",
        missing, permission_help());
  }
  return {"your own programs", possible.has_value(), std::move(detail)};
}

Capability shipped_part(const std::string& name, const std::string& path, const std::string& help) {
  return {name, !path.empty(), path.empty() ? help : path};
}

std::string indented_detail(const Capability& capability) {
  std::string text;
  for (const char letter : capability.detail) {
    text += letter;
    if (letter == '\n') text += "     ";
  }
  return text;
}

std::vector<Capability> capabilities(const Terminal& terminal) {
  std::vector<Capability> all;
  all.push_back({"build", true, fmt::format("lockstep {}, {}", build_version(), build_compiler())});
  all.push_back(deterministic_runs());
  const unsigned cores = std::thread::hardware_concurrency();
  all.push_back(
      {"parallel sweeps", cores > 1, fmt::format("{} core{}", cores, cores == 1 ? "" : "s")});
  all.push_back({"histories", true, "read and written: JSON Lines, EDN, Protocol Buffers"});
  all.push_back(output_folders());
  all.push_back(real_programs());
  all.push_back(real_redis());
  all.push_back(container_images());
  for (const deployment::ServiceKind& kind : deployment::service_kinds())
    all.push_back(named_service(kind));
  all.push_back({"colours", terminal.colours_on_out(),
                 terminal.out_is_terminal ? (terminal.no_colour_wanted ? "off: NO_COLOR is set"
                                                                       : "the output is a terminal")
                                          : "off: the output is not a terminal",
                 "colors"});
  all.push_back(
      shipped_part("playground", playground_page(), "run ./dev playground, and install again"));
  all.push_back(
      shipped_part("library tests", shipped_file("../data/libraries"), "reinstall Lockstep"));
  all.push_back(shipped_part("seccomp profile", seccomp_profile(), "reinstall Lockstep"));
  return all;
}

void tell_json(const std::vector<Capability>& all, Terminal& terminal) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "doctor");
  json.key("capabilities").array();
  for (const Capability& one : all) {
    json.object().field("name", one.name).field("present", one.present);
    json.field("detail", one.detail).end();
  }
  json.end().end();
  terminal.out << json.text() << "\n";
}

}  // namespace

Checked<ExitCode> doctor(const DoctorRequest&, VerbContext context) {
  Terminal& terminal = context.terminal;
  const std::vector<Capability> all = capabilities(terminal);
  if (context.json) {
    tell_json(all, terminal);
  } else {
    for (const Capability& one : all) {
      terminal.out << fmt::format("{}  {:<19} {}\n",
                                  one.present ? terminal.paint("yes", Status::holds) : "no ",
                                  one.label.empty() ? one.name : one.label, indented_detail(one));
    }
  }
  const bool sound = all[1].present && all[4].present;
  return sound ? ExitCode::met : ExitCode::internal;
}

}  // namespace lockstep
