#pragma once
// The products that a deployment can name, such as "postgres". Each is one file in data/services/,
// which describes a single server, a cluster, or both.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::deployment {

using Words = std::vector<std::string>;

/// A single server. The members are the top-level keys of its file. Words may contain {data},
/// {host}, {port}, {user}, {password} and {database}. A value is never split into words.
struct ServiceKind {
  Words names;                 // the first is the usual one; all count as URL schemes
  std::string packages;        // Debian's
  std::string conda_packages;  // of conda-forge, if Debian lacks the server
  Words programs;              // what must be installed, with the server first: names or paths
  Words directories;     // glob patterns, of which the last match is used if PATH has no server
  std::string stand_in;  // the kind that runs if this one is not installed
  std::string protocol;  // "redis", "postgres", "mysql", "mongodb", or empty if it has no queries
  std::uint16_t port = 0;
  std::string user;
  std::string database;

  std::vector<Words> prepare;  // fills the data directory, before the server first starts
  Words command;
  Words with_password;  // These three are appended to `command` if they apply.
  Words with_user;
  Words with_tls;
  Words tls_keys;         // where a server that makes its own TLS key may keep it, in its node
  std::string ready;      // what the server prints when it is ready; if empty, its port decides
  bool linux_aio = true;  // If false, io_setup fails, also in an image.

  /// Turns on the accounts of a server that accepts any login, if the `init` files manage accounts.
  Words enable_accounts;
  Words create_account;   // lets {account} do everything with {secret}; both are quoted for MySQL
  Words create_database;  // runs if the application uses another than `database`
  Words client;
  Words client_with_password;
  Words client_with_tls;
  Words ping;   // appended to `client`; asks a server that listens but has not printed `ready`
  Words setup;  // appended to `client`; runs once on an installed server, before `init`
  Words query;  // appended to `client`, with {query} or its {words}; prints a line for each row
  Words init;   // appended to `client` to run the statements in {file}; or only "<{file}"
  Words create_user;  // appended to `client` to create the user {name}, who may do everything
  Words restore;      // restores {file}, if that is an archive that starts with `archive_magic`
  std::string archive_magic;
  Words client_variables;  // "NAME=value", for a client in an image and for init scripts

  Words sockets;        // the usual file names of its unix socket
  Words images;         // what its container images are called, besides `names`; if empty, none is
                        // recognized
  Words image_clients;  // commands that can replace the first word of `client` in an image

  Words drivers;  // words by which `lockstep init` recognizes it in imports and variables' names
  std::string example_url;  // what a draft sets such a variable to
};

/// The [cluster] section of a product's file. Its groups have the keys of [services]. The tables
/// `client_files` and `client_env` give files and variables to every program of the deployment. In
/// the variables, {data} is the directory of those files.
struct ClusterKind {
  std::string name;  // by default, the product's
  std::string summary;
  std::string main_group;            // the usual name of the group whose size the user chooses
  std::int64_t fewest_replicas = 1;  // of that group
  Words programs;                    // what must be installed: names in PATH, or glob patterns
  std::string install;               // the command that installs them
  std::string_view text;             // the file
  /// The main group is one ordinary server. It gets neither the faults nor the checks of a cluster.
  bool is_single = false;
  std::string pooled{};  // the group to which the main one passes its clients' connections
};

const std::vector<ClusterKind>& cluster_kinds();
/// Null if no cluster has that name.
const ClusterKind* find_cluster_kind(std::string_view name);

/// The scripts in data/services/, as the values of placeholders such as {NAME.py}.
std::vector<std::pair<std::string, std::string>> service_scripts();

/// The cluster's file, with `main` in place of {main}, and the text of a script in data/services/
/// in place of {NAME.py}.
std::string cluster_text(const ClusterKind& kind, const std::string& main);

/// How the tests of lock libraries run a product. The optional section [library] sets the last
/// three.
struct LibraryServer {
  std::string name;
  std::string packages;  // Debian's
  std::string conda_packages;
  /// A value of --service; by default, the name. {conda} is the directory of the conda packages.
  std::string service;
  std::string failover;  // the value of --service for the failover test; empty if there is none
};

/// Null if no product of that name has a single server.
const LibraryServer* find_library_server(std::string_view name);

const std::vector<ServiceKind>& service_kinds();
/// Null if no kind has that name.
const ServiceKind* find_service_kind(std::string_view name);

/// The data store that an image of this name contains; null if there is none.
const ServiceKind* kind_of_image(std::string_view reference);

/// Whether a client of one kind can use the other.
bool are_compatible(const ServiceKind& one, const ServiceKind& other);
/// The kind that the installed server really is. MariaDB has a link named mysqld, and Valkey has
/// one named redis-server.
const ServiceKind& product_behind(const ServiceKind& kind);
/// The kind itself, or its stand-in if only that has a server here.
const ServiceKind& installed_kind(const ServiceKind& kind);
std::string install_command(const ServiceKind& kind);

/// The path of one of the kind's programs; empty if it is not installed. The server is the first in
/// PATH, and the other programs are those beside it, if it has them.
std::string find_service_program(const ServiceKind& kind, const std::string& program);
/// Whether a program is in PATH or /usr/sbin, or a path with wildcards matches a file.
bool is_installed(const std::string& program);
/// The first of the kind's programs that is not installed; empty if all are.
std::string missing_program(const ServiceKind& kind);

}  // namespace lockstep::deployment
