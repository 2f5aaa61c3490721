#pragma once
// The options of `lockstep check`. Only command_line.cpp includes this, because CLI11 is slow to
// compile.

#include "cli/command_options.hpp"
#include "cli/export_option.hpp"
#include "cli/requests.hpp"

namespace lockstep {

inline void add_check_options(CLI::App& sub, CheckRequest& check) {
  sub.add_option("FILE", check.files,
                 "logs, exports of logs, traces, and histories as JSON, CSV, Protocol Buffers, "
                 "Jepsen's EDN or log; or folders of such. Several are read as one")
      ->required();
  sub.add_option("-m,--model", check.model,
                 "what it should be (lockstep list models); of logs a lock with owners");
  const auto add_list = [&](const char* name, std::vector<std::string>& values, const char* type,
                            const char* help) {
    sub.add_option(name, values, help)->type_name(type)->allow_extra_args(false)->take_all();
  };
  add_list("--message", check.messages, "PATTERN",
           "what a message means: 'take: now running {key}'; @FILE has one per line; repeatable");
  add_list("--log-format", check.log_formats, "FILE",
           "a TOML file with the messages of a program (see lockstep list logs); repeatable");
  add_list("--time-format", check.time_formats, "[FILE=]FORMAT",
           "the format of the logs' timestamps: '%y/%m/%d %H:%M:%S.%f'; repeatable");
  add_list("--time-zone", check.time_zones, "[FILE=]ZONE",
           "the zone of timestamps that have none: Europe/Berlin, +05:30 or UTC; repeatable");
  add_list("--line", check.lines, "PATTERN",
           "what the lines of a log look like: '{time} {host} .* locked {key}'; @FILE has "
           "one per line; repeatable");
  sub.add_option("--clock-skew", check.clock_skew,
                 "how far the clocks of several hosts may be apart (50ms): what hangs on less is "
                 "undecided")
      ->take_last();
  sub.add_option("--initial", check.initial,
                 "what registers held when the recording began: a value, or unknown; of locks "
                 "unknown: who releases first held it before")
      ->take_last();
  sub.add_option("--time-unit", check.time_unit,
                 "of times that are numbers: ns, us, ms or s (found out where it is plain)")
      ->take_last();
  sub.add_option("--dates", check.dates,
                 "of dates such as 5/12/2026: day-first or month-first (found out where another "
                 "date tells)")
      ->take_last();
  sub.add_option("--encoding", check.encoding,
                 "of files that are not in UTF-8, by iconv's name: CP1251, GBK (found out)")
      ->take_last();
  add_list("--word", check.words, "OWN=KNOWN",
           "a name or a word of the files, and what it means: 'Aufruf=invoke', or "
           "'ORDERS=orders' where both are one lock; repeatable");
  add_list("--field", check.fields, "NAME=MEANING",
           "a field or column of the logs, and what it tells: account_id=lock, "
           "task=owner, vm=host; repeatable");
  sub.add_flag("--keyed", check.keyed, "values are [key value], as jepsen.independent has it");
  sub.add_option("--key", check.key, "judge only this lock or register of the history");
  sub.add_option("--permits", check.permits,
                 "semaphore: how many permits there are; reentrant locks: how often one owner "
                 "may hold at once (2; 0: no limit)")
      ->check(CLI::Range(std::uint64_t{0}, std::uint64_t{1'000'000}));
  sub.add_option("--lease", check.lease, "lease: how long a grant lasts (10s)");
  add_output(sub, check.output, "a new folder for the recording, drawn as a page");
  add_exports(sub, check.exports);
  sub.add_flag("--witness", check.witness, "show a linearization, where there is one");
  sub.add_flag("--follow", check.follow,
               "judge JSON Lines, EDN, CSV or a log while it is written, up to the first "
               "violation; FILE may be - for standard input");
  sub.add_option("--quiet-for", check.quiet,
                 "with --follow: a file ends when nothing was written for so long (5s)");
  sub.add_option("-j,--workers", check.workers, "how many keys at once (one per core)")
      ->check(counts_to(most_workers));
  sub.add_option("--steps", check.steps, "give up, undecided, after so many steps of the search")
      ->check(counts_to(most_runs));
}

}  // namespace lockstep
