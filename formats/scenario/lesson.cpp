#include "formats/scenario/lesson.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>
#include <stdexcept>

#include "formats/syntax/toml.hpp"
#include "formats_embedded.hpp"

namespace lockstep {
namespace {

/// Text on one line, however the file breaks it.
std::string on_one_line(const std::string& text) {
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += (line.empty() ? "" : " ") + word;
  return line;
}

FileResult<PictureFocus> read_picture_focus(toml::node_view<const toml::node> table) {
  PictureFocus focus{.server_lanes = table["server_lanes"].value_or(false)};
  for (std::size_t i = 0; table["messages"][i]; ++i) {
    const auto keys = table["messages"][i];
    const auto text = [&](std::string_view key, const std::string& otherwise = {}) {
      return on_one_line(keys[key].value_or(otherwise));
    };
    MessageChoice choice{.from = text("from"),
                         .to = text("to"),
                         .starts = text("starts"),
                         .on_arrival = keys["on_arrival"].value_or(false),
                         .label = text("label", text("starts")),
                         .lock = text("lock"),
                         .note = text("note")};
    if (choice.from.empty() || choice.to.empty() || choice.starts.empty()) {
      return misread(whole_file, R"(each message needs "from", "to" and "starts")");
    }
    if (!parse_duration(text("after", "0s"), choice.after)) {
      return misread(whole_file, R"("after" must be a duration, such as "300ms")");
    }
    focus.messages.push_back(std::move(choice));
  }
  return focus;
}

std::vector<Lesson> read_all() {
  std::vector<Lesson> all;
  for (const lesson_files::File& file : lesson_files::files) {
    const std::string_view name = file.name.substr(0, file.name.rfind('.'));
    FileResult<Lesson> lesson = read_lesson(name, file.text);
    if (!lesson) {
      throw std::runtime_error(fmt::format("data/lessons/{}: {}: {}", file.name,
                                           to_text(lesson.error().at), lesson.error().text));
    }
    all.push_back(std::move(*lesson));
  }
  std::ranges::sort(all, {}, &Lesson::number);
  return all;
}

}  // namespace

FileResult<Lesson> read_lesson(std::string_view name, std::string_view text) {
  const toml::parse_result parsed = toml::parse(text);
  if (!parsed) {
    const toml::source_position at = parsed.error().source().begin;
    return misread(Place{at.line, at.column, 0}, std::string(parsed.error().description()));
  }
  const toml::table& table = parsed.table();
  Lesson lesson;
  lesson.name = name;
  std::vector<std::pair<std::string_view, std::string*>> fields = {{"title", &lesson.title},
                                                                   {"text", &lesson.text},
                                                                   {"question", &lesson.question},
                                                                   {"answer", &lesson.answer},
                                                                   {"try", &lesson.command}};
  if (table.contains("task")) fields.emplace_back("task", &lesson.task);
  if (table.contains("solution")) fields.emplace_back("solution", &lesson.solution);
  if (table.contains("lock")) {
    fields.insert(fields.end(), {{"lock", &lesson.lock},
                                 {"instead", &lesson.instead},
                                 {"clients", &lesson.clients},
                                 {"story", &lesson.story},
                                 {"why", &lesson.fix},
                                 {"source", &lesson.source}});
  } else {
    fields.emplace_back("scenario", &lesson.scenario);
  }
  for (const auto& [key, field] : fields) {
    *field = on_one_line(table[key].value_or(std::string()));
    if (field->empty()) return misread(whole_file, fmt::format("\"{}\" is missing", key));
  }
  lesson.number = table["number"].value_or(std::int64_t{0});
  if (lesson.number < 1) return misread(whole_file, "\"number\" must be a positive integer");
  for (const auto& [key, field] : {std::pair("picture", &lesson.picture),
                                   std::pair("fixed_picture", &lesson.fixed_picture)}) {
    FileResult<PictureFocus> focus = read_picture_focus(table[key]);
    if (!focus) return misread(whole_file, fmt::format("[{}]: {}", key, focus.error().text));
    *field = std::move(*focus);
  }
  return lesson;
}

const std::vector<Lesson>& all_lessons() {
  static const std::vector<Lesson> all = read_all();
  return all;
}

}  // namespace lockstep
