#pragma once
// Lines of text logs: who wrote them and when, in front of what they say.

#include <string_view>

#include "formats/logs/records/log_record.hpp"

namespace lockstep {

/// Reads what stands before the message in the layouts of common loggers and of what ships logs:
///
///   2024-01-12 12:00:07.514  INFO 7 --- [ XNIO-1 task-4] c.example.Locks : locked orders
///   [pod/scheduler-0/app] I0701 11:11:17.801300       1 leaderelection.go:250] attempting to ...
///   api-1  | 10:15:02.118 [main] INFO locks - locked orders
///   Dec  4 10:15:02 api-1 worker[99]: locked orders
///   level=info ts=2026-12-04T10:15:02Z msg="locked" lock=orders worker=a
///   2026-12-04T10:15:02Z stdout F {"event":"lock_acquired","lock":"orders"}
LogRecord read_log_line(std::string_view line, Place at);

/// The same where the message is a line of its own, with a time, a level or fields: what ships logs
/// wraps the lines of programs.
LogRecord read_message(LogRecord record);

}  // namespace lockstep
