#pragma once
// What was asked for on the command line, verb by verb, as typed and not yet checked.

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cli/support/terminal.hpp"

namespace lockstep {

/// How run and sweep say what to run.
struct ScenarioRequest {
  std::string lock;  // its name, a scenario file, or the command of a program
  std::optional<std::string> workload;
  std::optional<std::string> resource;
  std::vector<std::string> services;  // of a program
  std::vector<std::string> faults;
  std::optional<std::string> clients;
  std::optional<std::string> duration;
  std::optional<std::string> seed;
  std::vector<std::string> settings;  // "lease=10s"
  std::optional<std::string> fault_every;
  bool swarm = false;
  std::uint64_t max_events = 0;        // after which a run gives up; 0: as Bounds says
  std::uint64_t max_cpu = 20;          // seconds of processor time of a run that needs a plug-in
  std::uint64_t max_wait = 120;        // seconds of true time of such a run
  std::uint64_t max_memory = 2048;     // MiB of such a run
  std::vector<std::string> plugins{};  // those of the command line
  std::string directory{};             // of a program; empty for the current one
};

/// Where a finished run goes; empty: nowhere.
using OutputFolder = std::string;

struct DemoRequest {
  OutputFolder output = "out/demo";
  bool verbose = false;
};
struct ListRequest {
  std::string what;  // empty: everything
  bool verbose = false;
  std::string name{};  // an entry's name, or a word to search for; empty: all entries
};
struct RunRequest {
  ScenarioRequest scenario;
  std::string expect = "safe";
  std::vector<std::string> exports;  // "perfetto=run.json"
  OutputFolder output;
  std::vector<std::string> required{};  // the properties that decide the exit code
  bool verbose = false;
};
struct SweepRequest {
  ScenarioRequest scenario;
  std::optional<std::uint64_t> runs;  // 1000; with a budget, as many as fit
  std::uint64_t workers = 0;
  bool stop_at_first = false;
  std::string strategy;  // empty: the usual one; "exhaustive" leads to ExhaustRequest
  std::optional<std::uint64_t> placed;  // with that: how many faults at most; 1
  std::string expect = "safe";
  bool shrink = true;                 // what is kept
  std::string campaign;               // the file that keeps each run; empty: none
  bool resume = false;                // go on with such a file
  std::string shard;                  // "2/4"; empty: as the environment says
  std::optional<std::string> budget;  // how long, in real time
  std::string junit;                  // a file for JUnit's XML; empty: none
  std::vector<std::string> exports;   // "perfetto=run.json"
  OutputFolder output;
  std::vector<std::string> required{};  // as in RunRequest
  bool verbose = false;
};
struct TestRequest {
  ScenarioRequest scenario;  // its lock is one of the targets
  std::optional<std::string> budget{};
  std::optional<std::uint64_t> runs{};
  std::vector<std::string> accepted{};  // identifiers of risks, or "risks"
  std::uint64_t workers = 0;
  std::string junit{};
  std::vector<std::string> exports{};
  OutputFolder output{};
  bool verbose = false;
  std::string shard{};  // "2/4", "*/4" or "auto"; empty for the whole plan
  bool dry_run = false;
  bool quick = false;
  std::vector<std::string> targets{};
  std::optional<std::string> findings{};  // the directory of saved findings, or "none"
  bool serializable = false;
  bool incremental = false;
};
struct InitRequest {
  std::string target = ".";  // a directory, a Compose file, a program or a lock
  std::string ci{};          // empty: as the repository suggests
  ScenarioRequest options{};
};
struct MergeRequest {
  std::string out;
  std::vector<std::string> files;
};
struct CampaignRequest {
  std::string file;
  bool shrink = false;  // each failure that is not shrunk yet, first
  OutputFolder output;
};
struct ShrinkRequest {
  std::string run;       // a saved scenario's name, a folder or a file
  std::string property;  // empty: of the first violation
  OutputFolder output;
  bool verbose = false;
};
struct OpenRequest {
  std::string folder;
  bool browser = true;     // start one
  std::uint64_t port = 0;  // 0: any that is free
};
struct PlaygroundRequest {
  std::string file;     // write the page there; empty: show it
  bool browser = true;  // start one
};
struct OddsRequest {
  std::string run;
  std::string property;  // empty: the first violated
  std::uint64_t futures = 60;
  std::uint64_t workers = 0;
  OutputFolder output;
};
struct EnvelopeRequest {
  ScenarioRequest scenario;
  std::string x;
  std::string y;
  std::string property;  // empty: two holders and damaged data
  std::uint64_t seeds = 20;
  std::uint64_t columns = 16;
  OutputFolder output;
};
struct MatrixRequest {
  std::vector<std::string> locks;   // empty: all
  std::vector<std::string> faults;  // codes of fault classes; empty: all
  std::uint64_t runs = 40;          // that a fault meets, in which a quiet cell must stay quiet
  bool quiet_only = false;          // no cells that expect a violation
  std::uint64_t workers = 0;
  OutputFolder output;
};
struct LibrariesRequest {
  std::vector<std::string> names;      // empty: all
  std::vector<std::string> faults;     // codes of columns; empty: all
  std::string folder;                  // empty: libraries/ if there is one, or else data/libraries/
  std::optional<std::string> against;  // another version of the one that is named
  std::uint64_t runs = 1;              // the seeds with which each test is made
  std::uint64_t seed = 1;              // the first
  std::optional<std::string> budget;   // how long, in real time
  std::uint64_t workers = 0;
  OutputFolder output;
  bool install = false;  // install the libraries instead of testing them
  bool resume = false;   // keep the finished rows in `output`
};
struct ExhaustRequest {
  ScenarioRequest scenario;  // its faults are not used
  std::uint64_t faults = 1;
  std::vector<std::string> kinds;       // empty: all
  std::vector<std::string> properties;  // empty: what must hold whatever strikes
  std::uint64_t workers = 0;
  std::string expect = "safe";
  OutputFolder output;
};
struct ReplayRequest {
  std::string run;
  std::string until{};  // "1.5s", "step:4" or "end"; empty: compare the whole run
  std::vector<std::string> queries{};
  std::vector<std::string> commands{};
  bool wait = false;
  OutputFolder output{};
  std::vector<std::string> exports{};
};
struct CheckRequest {
  std::vector<std::string> files;  // and folders
  std::string model;               // empty: a lock with owners, where nothing else is told
  std::vector<std::string> exports;
  bool keyed = false;
  std::optional<std::string> key;  // judge the operations on this one alone
  std::optional<std::uint64_t> steps;
  std::optional<std::uint64_t> permits;   // of a semaphore, or of one owner of a reentrant lock
  std::optional<std::string> lease;       // how long a grant lasts that does not say so itself
  std::vector<std::string> lines;         // patterns of a log's lines, or @ and a file of them
  std::optional<std::string> clock_skew;  // how far the clocks of several hosts may be apart
  std::optional<std::string> initial;     // what registers begin with; "unknown", of locks too
  std::optional<std::string> time_unit;   // of times that are numbers: ns, us, ms or s
  std::optional<std::string> dates;       // of 5/12/26: day-first or month-first
  std::string encoding;                   // of files that are not in UTF-8; empty: found out
  std::vector<std::string> words;         // the files' own: "Aufruf=invoke"
  std::vector<std::string> fields;        // the logs' own: "account_id=lock"
  OutputFolder output;                    // for the page; empty: none is drawn
  bool witness = false;                   // show a linearization
  bool follow = false;                    // read on while the file is being written
  std::optional<std::string> quiet;       // and end once nothing was written for so long
  unsigned workers = 0;                   // 0: one per core
  std::vector<std::string> messages;      // patterns of messages, or @ and a file of them
  std::vector<std::string> log_formats;   // files like those of data/logs/
  std::vector<std::string> time_formats;  // "FORMAT" or "FILE=FORMAT"
  std::vector<std::string> time_zones;    // "ZONE" or "FILE=ZONE"
};
struct NewRequest {
  std::string what;  // lock, workload, fault or model
  std::string name;
  std::string on = "redis";
  OutputFolder output;  // empty: as its name
};
struct ManualRequest {
  std::string form = "man";  // man, bash, zsh or fish
};
struct HelpRequest {
  std::string topic;  // or a command; empty: the overview
};
struct CompleteRequest {
  std::vector<std::string> words;  // after "lockstep"; the cursor is at the end of the last one
};
struct CheckAwaitsRequest {
  std::string file;  // preprocessed C++
};
struct LessonRequest {
  std::string name;  // empty: list them
  bool markdown = false;
  bool all = false;  // as one site
  OutputFolder output;
  bool answer = false;
};
struct DoctorRequest {};
struct VersionRequest {};

struct Request {
  std::variant<DemoRequest, ListRequest, RunRequest, SweepRequest, MergeRequest, CampaignRequest,
               MatrixRequest, ExhaustRequest, ShrinkRequest, OpenRequest, PlaygroundRequest,
               OddsRequest, EnvelopeRequest, ReplayRequest, CheckRequest, NewRequest, ManualRequest,
               LessonRequest, LibrariesRequest, DoctorRequest, VersionRequest, TestRequest,
               HelpRequest, CompleteRequest, InitRequest, CheckAwaitsRequest>
      verb{};
  std::vector<std::string> plugins{};
  bool json = false;
  bool quiet = false;
  Colours colours = Colours::automatic;
  bool verbose = false;
  std::string command{};  // its name
};

}  // namespace lockstep
