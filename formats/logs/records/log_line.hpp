#pragma once
// Splits a line of a text log into its prefix (time, host, thread, logger) and its message.

#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Understands the layouts of common loggers and log shippers:
///
///   2024-01-12 12:00:07.514  INFO 7 --- [ XNIO-1 task-4] c.example.Locks : locked orders
///   [pod/scheduler-0/app] I0701 11:11:17.801300       1 leaderelection.go:250] attempting to ...
///   api-1  | 10:15:02.118 [main] INFO locks - locked orders
///   Dec  4 10:15:02 api-1 worker[99]: locked orders
///   level=info ts=2026-12-04T10:15:02Z msg="locked" lock=orders worker=a
///   2026-12-04T10:15:02Z stdout F {"event":"lock_acquired","lock":"orders"}
LogRecord read_log_line(std::string_view line, Place at);

/// Parses a record's message again if it is itself a log line with a time, a level or fields. Log
/// shippers wrap a program's lines in this way.
LogRecord unwrap_message(LogRecord record);

}  // namespace lockstep
