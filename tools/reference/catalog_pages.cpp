// The pages about locks, faults, workloads, resource policies, properties and scenarios.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "cli/catalog/catalog.hpp"
#include "tools/reference/markdown.hpp"
#include "tools/reference/pages.hpp"

namespace lockstep::reference {
namespace {

using Entries = std::vector<catalog::Entry>;

std::vector<Cells> setting_rows(const catalog::Entry& entry) {
  std::vector<Cells> rows;
  for (const Parameter& parameter : entry.parameters) {
    rows.push_back({code(parameter.name), code(to_text(parameter.fallback)),
                    prose(catalog::describe_setting(parameter))});
  }
  return rows;
}

/// The settings that are identical in all entries.
std::vector<Cells> common_setting_rows(const Entries& entries) {
  std::vector<Cells> common = setting_rows(entries.front());
  for (const catalog::Entry& entry : entries) {
    const std::vector<Cells> own = setting_rows(entry);
    std::erase_if(common, [&](const Cells& row) { return std::ranges::count(own, row) == 0; });
  }
  return common;
}

std::string entry_sections(const Entries& entries) {
  const Cells header{"Setting", "Default", "Description"};
  const std::vector<Cells> common = common_setting_rows(entries);
  std::string out;
  if (!common.empty())
    out += "\nThe [common settings](#common-settings) apply to every entry on this page.\n";
  for (const catalog::Entry& entry : entries) {
    out += heading(2, entry.name) + fmt::format("\n- **Summary:** {}\n", prose(entry.summary));
    for (const catalog::Fact& fact : entry.facts) {
      if (!fact.label.empty() && !fact.text.empty())
        out += fmt::format("- **{}:** {}\n", fact.label, prose(fact.text));
    }
    std::vector<Cells> own = setting_rows(entry);
    std::erase_if(own, [&](const Cells& row) { return std::ranges::count(common, row) > 0; });
    out += table(header, own);
  }
  return common.empty() ? out : out + heading(2, "Common settings") + table(header, common);
}

std::string topic_header(std::string_view name) {
  const catalog::Topic& topic = *catalog::find_topic(name);
  return page_title(topic.title) + paragraph(topic.introduction);
}

/// For a topic whose entries all have the same few facts.
std::string topic_table(std::string_view name) {
  const Entries entries = catalog::entries_of(name);
  Cells header{"Name", "Description"};
  for (const catalog::Fact& fact : entries.front().facts) header.emplace_back(fact.label);
  std::vector<Cells> rows;
  for (const catalog::Entry& entry : entries) {
    rows.push_back({code(entry.name), prose(entry.summary)});
    for (const catalog::Fact& fact : entry.facts) rows.back().push_back(prose(fact.text));
  }
  return table(header, rows);
}

std::string topic_sections(std::initializer_list<const char*> names) {
  std::string out;
  for (const char* name : names) {
    const catalog::Topic& topic = *catalog::find_topic(name);
    out += heading(2, topic.title) + paragraph(topic.introduction) + topic_table(name);
  }
  return out;
}

OutputFile table_page(const std::string& name, std::initializer_list<const char*> related) {
  return {name + ".md", topic_header(name) + topic_table(name) + topic_sections(related)};
}

OutputFile fault_page() {
  const std::string names =
      heading(2, "Names of faults") + paragraph(catalog::find_topic("faults")->introduction) +
      paragraph(
          "The same names work in `--accept` and `[accept]`, which also take the risk "
          "`not-serializable`.") +
      topic_table("faults");
  return {"faults.md",
          page_title("Faults") + names + topic_sections({"kinds", "columns", "strategies"})};
}

std::vector<OutputFile> lock_pages() {
  std::vector<OutputFile> pages;
  std::string index = topic_header("locks");
  for (const Entries& locks : group_by_product(catalog::entries_of("locks"))) {
    const std::string& product = locks.front().product;
    std::string file = product + ".md";
    for (char& c : file) c = c == ' ' ? '-' : static_cast<char>(std::tolower(c));
    std::vector<Cells> rows;
    for (const catalog::Entry& lock : locks)
      rows.push_back({fmt::format("[{0}]({1}#{0})", prose(lock.name), file), prose(lock.summary)});
    index += fmt::format("\n## [{}]({})\n", product, file) + table({"Lock", "Description"}, rows);
    const std::string usage = paragraph(
        "Test a lock with `lockstep test NAME`, and change a setting with `--set NAME=VALUE`. A "
        "scenario file can target a fault at one of the lock's servers or protocol steps.");
    pages.push_back({"locks/" + file, page_title(product).append(usage) + entry_sections(locks)});
  }
  pages.push_back({"locks/README.md", index});
  return pages;
}

}  // namespace

std::vector<OutputFile> catalog_pages() {
  std::vector<OutputFile> pages = lock_pages();
  pages.push_back(fault_page());
  pages.push_back(table_page("resources", {}));
  pages.push_back(table_page("properties", {"models"}));
  pages.push_back({"workloads.md",
                   topic_header("workloads") + entry_sections(catalog::entries_of("workloads"))});
  Entries bugs = catalog::entries_of("scenarios");
  std::erase_if(bugs, [](const catalog::Entry& entry) { return entry.name.ends_with("-fixed"); });
  pages.push_back({"scenarios.md", topic_header("scenarios") + entry_sections(bugs)});
  return pages;
}

}  // namespace lockstep::reference
