#pragma once
// An application with its services, load and invariants, as lockstep.toml describes it.
// docs/applications.md documents the file. A worker with its service is a small deployment.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/cluster_log.hpp"
#include "core/settings.hpp"
#include "formats/logs/line_pattern.hpp"
#include "formats/text/file_error.hpp"
#include "programs/deployment/cluster/log_regex.hpp"
#include "programs/deployment/load/http_selector.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"
#include "programs/images/image.hpp"

namespace lockstep::workers {
class EnteredMask;
}  // namespace lockstep::workers

namespace lockstep::deployment {

struct ServiceKind;

using Variables = std::vector<std::pair<std::string, std::string>>;
using Words = std::vector<std::string>;

/// A node is ready when all that is given here has happened.
struct Readiness {
  std::uint16_t port = 0;
  std::string says{};
  std::vector<LogRegex> matches{};  // each must match some line
  std::string command{};            // a health check, which runs in the node until it succeeds
};

/// What happens when a server's program ends, although no fault has killed it.
enum class RestartPolicy : std::uint8_t { never, on_failure, always };

/// What only a group whose nodes work together has. docs/clusters.md documents the keys.
struct ClusterTraits {
  ServerGroup group{};  // without its nodes
  LogRegex leader_begins{};
  LogRegex leader_ends{};
  LogRegex notable{};           // other lines that may explain a failure
  std::string protocol{};       // as in ServiceKind
  std::string remove_member{};  // commands, which are both set or both empty
  std::string add_member{};
};

/// What the clients of a service need to know. Empty values are taken from the application's URLs,
/// and then from the kind of the service.
struct Access {
  std::uint16_t port = 0;
  std::string user{};
  std::string password{};
  std::string database{};
  std::vector<std::string> aliases{};  // further host names
  std::string certificate{};           // the path of a PEM file; empty without TLS
  std::string key{};                   // without a certificate if the server sets up TLS itself
  Words other_users{};                 // that the application uses too
  Words other_databases{};
  Words sockets{};              // the file names of unix sockets that lead to it
  Variables other_passwords{};  // by user
  std::string generated_key{};  // where the server writes its own key, below {data}
};

/// How a group runs from a container image.
struct GroupImage {
  std::string reference;
  std::string build_command{};  // empty unless the team builds the image itself
  std::optional<Words> entrypoint{};
  std::string user{};
  std::string working_directory{};
  std::vector<programs::Mount> mounts{};
  std::string build_context{};
  programs::Image loaded{};
  programs::ImageUser account{};
  std::vector<programs::Mount> mounts_of_replicas{};  // if --clients asks for several
  bool has_init = false;
  bool awaits_own_health_check = false;  // the one in the image
};

struct StubRoute {
  std::string method;
  std::string path;  // * matches any text
  int status = 200;
  std::string body = "{}";
  Variables headers{};
};

/// A third party's HTTP API, which Lockstep simulates.
struct StubSettings {
  std::vector<StubRoute> routes{};  // Without any, every call succeeds.
  std::string idempotency_header{};
  Duration delay{};
};

/// Nodes that run the same program: NAME-1, NAME-2 and so on. NAME is an alias of the first.
struct NodeGroup {
  std::string name;
  Place place{};
  const ServiceKind* kind = nullptr;  // null if `command` says what to run
  std::string command{};
  std::vector<std::string> arguments{};  // for the server of a kind
  std::int64_t replicas = 1;
  std::string directory{};  // absolute
  Variables environment{};
  Readiness ready{};
  std::vector<std::string> depends_on{};
  std::vector<std::string> init_files{};  // SQL for a service
  std::vector<std::string> prepare{};     // commands that run once, before all runs
  Access access{};
  bool names_database = false;                   // The file does, and not only a URL.
  RestartPolicy restart = RestartPolicy::never;  // of a service
  std::optional<ClusterTraits> cluster{};
  std::vector<std::string> env_files{};  // the paths that `environment` was read from
  bool is_simulated = false;             // Lockstep's own Redis, which has no command
  /// The command runs as it was typed: without a shell, and a server without LOCKSTEP_NODE.
  bool is_verbatim = false;
  Words words{};  // the exact arguments behind `command`, if a Compose file gave them
  std::optional<GroupImage> image{};
  std::optional<StubSettings> stub{};
  Variables init_environment{};  // what the image of a database would give to its init scripts
  bool is_in_file = true;        // lockstep.toml has a table for it, and not only the Compose file
  bool runs_once = false;
  std::string client_data{};    // a directory with the files that clusters give to a program
  std::string stands_in_for{};  // the kind that was asked for, if `kind` is another
  bool is_unprivileged = false;
  bool names_directory = false;  // The file does, so an unprivileged service starts there too.
  std::string pooled{};          // the service behind a connection pooler

  std::string node_name(std::int64_t number) const { return name + "-" + std::to_string(number); }
};

struct HttpStep {
  std::string method{};
  std::string path{};
  std::string body{};
  Variables headers{};
  std::vector<std::pair<std::string, HttpSelector>> captures{};
  std::vector<int> accepted{};  // further statuses that count as a success
};

/// A HAR file or a team's tests. docs/recorded-loads.md documents the keys.
struct RecordingSource {
  std::string har{};     // as the file names it
  std::string origin{};  // the one that was chosen, once the HAR file is read
  std::string tests{};
  std::string directory{};  // absolute
  Variables environment{};
  Variables headers{};               // They replace the recorded ones.
  Words skipped{};                   // patterns for the endpoints that are not raced
  std::optional<FileError> error{};  // of the HAR file, which a saved finding does not need
  std::string summary{};             // of that file
  UnsentRequests unsent{};           // from that file
};

struct Load {
  std::vector<HttpStep> steps{};  // what one request consists of; empty for a command
  std::vector<HttpStep> setup{};  // once for each sender
  bool keeps_cookies = false;
  Words ids{};  // the values of {id}
  std::int64_t retries = 0;
  std::string command{};
  std::string group{};
  std::int64_t concurrency = 1;
  std::int64_t requests = 0;  // 0: until the run ends
  Duration interval = 100ms;  // the mean time between two requests of one sender
  Duration timeout = 30s;
  std::int64_t concurrency_in_test = 1;  // see ProgramRun::ensures_rivals
  Variables variables{};                 // those of {env.NAME}
  /// Its senders send the recorded loads. Until the tests are recorded, they are its `command`.
  std::optional<RecordingSource> source{};
  std::optional<RecordedRequest> recorded{};  // Its one step has only the captures.
};

/// A way to get values: a query, a command, or a constant.
struct Probe {
  enum class Kind : std::uint8_t { constant, sql, redis, command, calls, mongodb, sqlite };
  Kind kind = Kind::constant;
  std::string text{};
  std::string service{};
  std::string database{};  // of Redis; if empty, the one in which the application uses the key
  std::optional<HttpSelector> item{};  // of each call; without it, the target and the body
  std::string file{};                  // of SQLite; `service` is then a program or one of its nodes
};

struct Comparison {
  enum class Kind : std::uint8_t { equals, at_least, at_most };
  Kind kind = Kind::equals;
  Probe other{};
};

struct Invariant {
  std::string name;
  Probe probe{};
  std::vector<Comparison> comparisons{};
  bool at_most_once = false;
  bool at_least_once = false;
  std::optional<Probe> expected{};  // the items; without it, the numbers of succeeded requests
  Duration every{};                 // also check it during the run; zero: only at the end
};

struct Deployment {
  std::string directory;  // absolute
  std::vector<NodeGroup> services{};
  std::vector<NodeGroup> programs{};  // not empty
  std::vector<Load> loads{};
  std::vector<Invariant> invariants{};
  std::vector<LinePattern> hold_patterns{};
  std::vector<LinePattern> shared_hold_patterns{};
  std::map<std::string, std::int64_t> permits{};  // by a lock's name, which may have wildcards
  bool infers_holds = true;
  bool reads_tls = true;
  std::optional<Duration> duration{};
  Duration settle = 15s;
  std::string start_date{};
  std::vector<NodeGroup> jobs{};  // They run once, in this order, when the data is prepared.
  Words compose_files{};          // with those that they name
  Words omissions{};              // what is not taken from them, as sentences
  Variables client_files{};       // what clusters give to the programs: each name with its text
  Variables client_environment{};
  Variables secrets{};    // the values that no report may contain
  Words warnings{};       // about differences from Docker that can change a result
  std::string openapi{};  // the path of the file that lists the endpoints
  bool sends_recordings_once = false;
  Variables hidden_values{};   // for the placeholders of the recorded requests
  Variables entered_values{};  // see recorded/entered_values.hpp
  Words missing_values{};      // the names of such values that neither a file nor a variable has
  std::shared_ptr<const workers::EnteredMask> entered_mask{};  // null without a visit

  /// Null if there is no such service or program.
  const NodeGroup* find(std::string_view name) const;
  /// The group of a node such as "db-2", which must exist.
  const NodeGroup& group_of(std::string_view node) const;
  /// The first program that is no cluster, whose replicas --clients sets. Null if there is none.
  const NodeGroup* clients() const;
  /// The services and programs that are clusters.
  std::vector<ServerGroup> server_groups() const;
};

/// Everything that decides a Deployment, apart from the files that it names.
struct DeploymentSource {
  std::string text;
  std::string directory;
  Words services{};                                  // those of --service
  std::map<std::string, std::string> environment{};  // which overrides the file
  std::string command{};    // a program that the text does not describe; its group is "client"
  bool is_worker = false;   // It has only a command, and at most one service.
  std::string file_name{};  // in `directory`; it has the secrets that `text` hides
  SharedLoads recorded{};

  bool operator==(const DeploymentSource&) const = default;
};

/// Whether a TOML text is meant as a deployment rather than as a scenario.
bool is_deployment_file(std::string_view text);

/// Parses and checks the source, and reads the files that it names. The result is the same object
/// until one of those files changes, and it lives as long as the process.
FileResult<std::shared_ptr<const Deployment>> load_deployment(const DeploymentSource& saved);

}  // namespace lockstep::deployment
