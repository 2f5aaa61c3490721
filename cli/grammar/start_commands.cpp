// The commands for new users: init, demo, list, new, lesson and playground.
#include <fmt/format.h>
#include "cli/catalog/catalog.hpp"
#include "cli/grammar/shared_options.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep::grammar {
namespace {

OptionGroups bind_demo(Request& request) {
  auto& demo = request.verb.emplace<DemoRequest>();
  return {{"Output", {output_option(demo.output, "the two runs")}}};
}

OptionGroups bind_list(Request& request) {
  auto& list = request.verb.emplace<ListRequest>();
  const Words topics = names_in(catalog::all_topics());
  return {
      {"Arguments",
       {
           Option{"", "TOPIC", &list.what, fmt::format("One of {}", fmt::join(topics, ", "))}
               .by_default("all topics")
               .suggest(topics),
           Option{"", "NAME", &list.name, "An entry to show in detail, or a word to search for"},
       }}};
}

OptionGroups bind_init(Request& request) {
  auto& init = request.verb.emplace<InitRequest>();
  return {
      {"Arguments",
       {Option{"", "TARGET", &init.target,
               "An application's directory or Compose file, your own program, a lock, or a "
               "lockstep.json to convert"}
            .listed_in({"locks"})
            .path()}},
      {"Project",
       {Option{"--ci", "SYSTEM", &init.ci, "The CI system for the workflow"}
            .one_of({"github", "gitlab", "none"})
            .by_default("gitlab if the repository uses it, and otherwise github"),
        Option{"--service", "SERVICE", &init.options.services,
               "The server that your program connects to, as for `lockstep test`"}
            .listed_in({"services", "clusters"})}},
  };
}

OptionGroups bind_new(Request& request) {
  auto& project = request.verb.emplace<NewRequest>();
  return {
      {"Arguments",
       {
           Option{"", "KIND", &project.what,
                  "`example`, `program`, `server` and `workers` write Python examples. `lock`, "
                  "`workload`, `fault` and `model` create a C++ project"}
               .required()
               .suggest({"example", "server", "workers", "lock", "program", "workload", "fault",
                         "model"}),
           Option{"", "NAME", &project.name, "The project's name, such as my-lock"}
               .required()
               .path(),
       }},
      {"Project",
       {
           Option{"--on", "BACKEND", &project.on,
                  "The lock's backend: redis, zookeeper, etcd, sql, raft or own-server"}
               .suggest({"redis", "zookeeper", "etcd", "sql", "raft", "own-server"}),
           Option{"-o,--output", "DIR", &project.output, "Directory for the project"}
               .by_default("NAME")
               .output_path(),
       }},
  };
}

OptionGroups bind_lesson(Request& request) {
  auto& lesson = request.verb.emplace<LessonRequest>();
  return {
      {"Arguments",
       {Option{"", "NAME", &lesson.name, "The lesson to run. Omit it to list all lessons"}
            .listed_in({"lessons"})}},
      {"Output",
       {
           Option{"--answer", "", &lesson.answer, "Also print the answer and the fix"},
           Option{"--markdown", "", &lesson.markdown, "Print the lesson as Markdown"},
           Option{"--all", "", &lesson.all, "Write all lessons as a static website"},
           output_option(lesson.output, "the pages")
               .by_default("out/lesson/NAME, or out/lessons with --all"),
       }},
  };
}

OptionGroups bind_playground(Request& request) {
  auto& playground = request.verb.emplace<PlaygroundRequest>();
  return {
      {"Output",
       {
           Option{"-o,--output", "FILE", &playground.file, "Save the page instead of opening it"}
               .path(),
           browser_option(playground.browser),
       }}};
}

}  // namespace

CommandGroup start_commands() {
  return {"Get started",
          {
              {"init",
               "Draft a lockstep.toml and a CI workflow for your code",
               "Reads a Compose file, a Procfile, .env and the layout of your framework, and "
               "offers your HAR files and HTTP tests as the load. Never overwrites existing files.",
               {{"Draft both files for the application in this directory", "lockstep init"},
                {"Test one program on GitLab", "lockstep init ./worker.py --ci gitlab"}},
               bind_init},
              {"list",
               "List built-in locks, faults, scenarios and more",
               "Add -v for the details of every entry. In a pipe, each entry is one line that "
               "starts with its name.",
               {{"List the faults", "lockstep list faults"},
                {"Show one lock's guarantees and settings", "lockstep list locks redlock"},
                {"Find the locks that model a library", "lockstep list locks redisson"}},
               bind_list},
              {"new",
               "Create an example, or a project for a lock in C++",
               "Never overwrites existing files.",
               {{"Create an example web shop that has a lock bug", "lockstep new example shop"},
                {"Start a Redis lock in C++", "lockstep new lock my-lock --on redis"}},
               bind_new},
          }};
}

CommandGroup learn_commands() {
  return {"Learn",
          {
              {"demo",
               "Show a lock failing, and how fencing tokens prevent data loss",
               "Pauses a client while it holds a lock, once without fencing tokens and once with "
               "them. Saves an HTML timeline of each run.",
               {{"Run the demo", "lockstep demo"},
                {"Show all checks, and save the timelines in demo/", "lockstep demo -v -o demo"}},
               bind_demo},
              {"lesson",
               "Study a well-known lock bug and its fix",
               "Each lesson runs a bug, asks a question about it, and runs the fixed version.",
               {{"List the lessons", "lockstep lesson"},
                {"Run one lesson", "lockstep lesson the-pause-and-the-late-write"}},
               bind_lesson},
              {"playground",
               "Edit a simulation interactively in a browser",
               "The playground is one HTML file that contains the simulator. Packages include it. "
               "In a source checkout, build it with `./dev playground`.",
               {{"Print the playground's address", "lockstep playground --no-browser"},
                {"Save a copy to share", "lockstep playground -o playground.html"}},
               bind_playground},
          }};
}

}  // namespace lockstep::grammar
