#pragma once
// Runs deployments with real servers, for tests.

#include <cstdlib>

#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {

class Deployments : public ScratchFolder {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    deployment::add_deployment_lock();
    ::setenv("LOCKSTEP_CACHE", (testing::TempDir() + "deployment-cache").c_str(), 1);
    std::filesystem::create_directory(path("app"));
  }

  /// Writes a deployment whose two replicas run the Python code. `more` continues [app].
  std::string deploy(const std::string& services, const std::string& code,
                     const std::string& more) const {
    file("app/main.py", code);
    return file("app/lockstep.toml",
                "duration = \"3s\"\nsettle = \"1s\"\n[services]\n" + services +
                    "\n[app]\ncommand = \"/usr/bin/python3 main.py\"\nreplicas = 2\n" + more);
  }

  /// The output of a command, with all whitespace reduced to single spaces.
  static std::string said_by(const std::vector<std::string>& arguments) {
    const Ran ran = lockstep_with(arguments);
    std::istringstream words(ran.out + ran.err);
    std::string text;
    for (std::string word; words >> word;) text += word + " ";
    return text;
  }
  static std::string tested(const std::string& deployment) {
    return said_by({"test", deployment, "--runs", "1", "--budget", "1h"});
  }
};

}  // namespace lockstep
