// The processes and files of a node in a run that has been frozen.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "programs/debug/interruption.hpp"

namespace lockstep::programs {
namespace {

std::string command_line_of(int pid) {
  std::string text;
  std::getline(std::ifstream(fmt::format("/proc/{}/cmdline", pid)), text, '\n');
  std::ranges::replace(text, '\0', ' ');
  return text.erase(text.find_last_not_of(' ') + 1);
}

/// A symbolic link would lead to a file of the host, so none is followed.
void add_files(const std::string& root, const std::string& path, FrozenNode& node) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::file_status status = fs::symlink_status(root + path, error);
  if (fs::is_regular_file(status)) node.files[path] = root + path;
  if (!fs::is_directory(status)) return;
  for (const fs::directory_entry& entry : fs::directory_iterator(root + path, error)) {
    add_files(root, path + "/" + entry.path().filename().string(), node);
  }
}

}  // namespace

FrozenNode Run::state_of(NodeId node) const {
  FrozenNode state;
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  if (machine == nullptr || !machine->supervisor) return state;
  if (machine->kernel != nullptr) {
    for (const std::unique_ptr<Process>& process : machine->kernel->processes()) {
      if (process->exited) continue;
      state.processes.push_back({process->pid, command_line_of(process->pid)});
    }
  }
  if (data_of(node).empty()) return state;
  const std::string root = fmt::format("/proc/{}/root", machine->supervisor->pid());
  add_files(root, data_dir, state);
  for (const std::string& path : machine->files->written_paths()) {
    if (!path.empty()) add_files(root, path, state);
  }
  return state;
}

void Run::stop_for_debugger(NodeId node) {
  const Machine* const machine = machines_ ? machines_->find(node) : nullptr;
  if (machine != nullptr && machine->kernel != nullptr) stop_processes(*machine->kernel);
}

}  // namespace lockstep::programs
