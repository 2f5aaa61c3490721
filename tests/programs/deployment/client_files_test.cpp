// The cluster "kubernetes", with scripts in place of its servers. kubernetes.sh has the real ones.
#include <gmock/gmock.h>

#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class KubernetesByName : public Deployments {
 protected:
  void SetUp() override {
    Deployments::SetUp();
    if (IsSkipped()) return;
    LOCKSTEP_NEEDS_A_DISK();
    std::filesystem::create_directory(path("my bin"));
    script("my bin/etcd", "echo serving client traffic; exec sleep 999");
    script("my bin/kube-apiserver", R"sh(
exec /usr/bin/python3 -c 'import socket, time
server = socket.create_server(("", 6443))
print("all system priority classes are created")
time.sleep(999)')sh");
  }

  std::string script(const std::string& name, const std::string& text) const {
    const std::string made = file(name, "#!/bin/sh\n" + text + "\n");
    std::filesystem::permissions(made, std::filesystem::perms{0755});
    return made;
  }

  /// A worker that holds a lock only if the condition is true.
  std::string worker_if(const std::string& condition) const {
    return script("app/worker.sh", condition + R"( || exit 1
echo '{"holds": "job"}'; sleep 0.1; echo '{"releases": "job"}')");
  }
};

TEST_F(KubernetesByName, AWorkerGetsAKubeconfigThatLeadsToTheApiServer) {
  const std::string worker = worker_if("grep -q https://kubernetes:6443 $KUBECONFIG");
  EXPECT_THAT(said_by({"run", worker, "--service", "kubernetes@'" + path("my bin") + "'", "-c", "1",
                       "-d", "2s"}),
              StartsWith("PASS"));
}

TEST_F(KubernetesByName, SoDoThePreparationAndTheInvariantsOfAnApplication) {
  const std::string check = "grep -q https://api:6443 $KUBECONFIG";
  worker_if(check);
  const std::string deployment = file("app/lockstep.toml", R"(
duration = "2s"
services.api = "kubernetes@../my bin"
app = { command = "./worker.sh", prepare = ")" + check + R"(" }
invariant = [{ command = ")" + check + "\" }]\n");
  EXPECT_THAT(said_by({"run", deployment}), StartsWith("PASS"));
}

TEST_F(KubernetesByName, AProgramsOwnVariableTakesPrecedence) {
  worker_if("[ $KUBECONFIG = mine ]");
  const std::string deployment = file("app/lockstep.toml", R"(
duration = "2s"
services.api = "kubernetes@../my bin"
app = { command = "./worker.sh", env.KUBECONFIG = "mine" }
)");
  EXPECT_THAT(said_by({"run", deployment}), StartsWith("PASS"));
}

TEST_F(KubernetesByName, AMissingDirectoryOrServerIsNamed) {
  const std::string worker = worker_if("true");
  EXPECT_THAT(said_by({"run", worker, "--service", "kubernetes@/absent"}),
              HasSubstr("the directory \"/absent\" does not exist"));
  if (deployment::is_installed("kube-apiserver")) return;
  EXPECT_THAT(said_by({"run", worker, "--service", "kubernetes"}),
              HasSubstr("conda-forge kubernetes-server"));
}

TEST(KubernetesLibraryServer, ComesFromTheLibrariesCondaEnvironment) {
  const deployment::LibraryServer* const server = deployment::find_library_server("kubernetes");
  ASSERT_NE(server, nullptr);
  EXPECT_THAT(server->conda_packages, StartsWith("kubernetes-server="));
  EXPECT_EQ(server->service, "kubernetes@{conda}/bin");
}

}  // namespace
}  // namespace lockstep
