// lockstep list: prints the catalog.
#include <fmt/format.h>

#include <algorithm>

#include "cli/catalog/catalog.hpp"
#include "cli/help/layout.hpp"
#include "cli/input/unknown_name.hpp"
#include "cli/verbs.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/suggest.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

struct Listing {
  const catalog::Topic* topic;
  std::vector<catalog::Entry> entries;
};

void print_entry_details(const catalog::Entry& entry, const Terminal& terminal) {
  terminal.out << fmt::format("{}\n  {}\n", terminal.paint(entry.name, "1"),
                              wrapped(entry.summary, 2, terminal.width));
  std::vector<help::Term> facts;
  for (const catalog::Fact& fact : entry.facts) {
    if (!fact.label.empty() && !fact.text.empty())
      facts.push_back({std::string(fact.label), fact.text});
  }
  std::vector<help::Term> settings;
  for (const Parameter& parameter : entry.parameters) {
    settings.push_back({fmt::format("--set {}={}", parameter.name, to_text(parameter.fallback)),
                        catalog::describe_setting(parameter)});
  }
  for (const auto* terms : {&facts, &settings}) {
    if (!terms->empty()) terminal.out << "\n" << help::format_terms(*terms, terminal.width);
  }
}

/// Prints one line per entry, for grep and awk.
void print_for_pipe(const Listing& listing, std::ostream& out) {
  std::size_t width = 0;
  for (const catalog::Entry& entry : listing.entries) width = std::max(width, entry.name.size());
  for (const catalog::Entry& entry : listing.entries) {
    out << fmt::format("  {:<{}}  {}\n", entry.name, width, entry.summary);
  }
}

void print_for_terminal(const Listing& listing, const Terminal& terminal) {
  std::vector<help::Section> sections{{"", std::string(listing.topic->introduction)}};
  for (const auto& group : catalog::group_by_product(listing.entries)) {
    sections.push_back({group.front().product});
    for (const catalog::Entry& entry : group)
      sections.back().terms.push_back({entry.name, entry.summary});
  }
  if (!terminal.quiet)
    sections.push_back(
        {"", fmt::format("Run `lockstep list {} NAME` for details.", listing.topic->name)});
  terminal.out << help::format_sections(sections, terminal);
}

/// All entries together would fill many screens.
void print_topic_overview(const std::vector<Listing>& listings, const Terminal& terminal) {
  constexpr std::size_t shown = 5;
  help::Section topics{"Topics"};
  for (const Listing& listing : listings) {
    std::vector<std::string> names = names_in(listing.entries);
    if (names.size() > shown) {
      names.resize(shown - 1);
      names.push_back(fmt::format("{} more", listing.entries.size() - names.size()));
    }
    topics.terms.push_back({std::string(listing.topic->name), listed(names)});
  }
  terminal.out << help::format_sections(
      {topics, {"", "Run `lockstep list TOPIC` for all entries."}}, terminal);
}

void print_listings(const std::vector<Listing>& listings, bool in_detail,
                    const Terminal& terminal) {
  const bool has_several = listings.size() > 1;
  if (terminal.out_is_terminal && !in_detail) {
    return has_several ? print_topic_overview(listings, terminal)
                       : print_for_terminal(listings.front(), terminal);
  }
  for (const Listing& listing : listings) {
    if (has_several) terminal.out << terminal.paint(listing.topic->name, "1;4") << "\n";
    if (!in_detail) {
      print_for_pipe(listing, terminal.out);
      continue;
    }
    for (const catalog::Entry& entry : listing.entries) {
      print_entry_details(entry, terminal);
      if (has_several || &entry != &listing.entries.back()) terminal.out << "\n";
    }
  }
}

std::string listings_as_json(const std::vector<Listing>& listings) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "list");
  for (const Listing& listing : listings) {
    json.key(listing.topic->name).array();
    for (const catalog::Entry& entry : listing.entries) {
      json.object().field("name", entry.name);
      json.field("summary", entry.summary);
      for (const catalog::Fact& fact : entry.facts) json.field(fact.key, fact.text);
      json.key("parameters").array();
      for (const Parameter& parameter : entry.parameters) {
        json.object().field("name", parameter.name);
        json.field("default", to_text(parameter.fallback)).field("meaning", parameter.meaning);
        json.end();
      }
      json.end().end();
    }
    json.end();
  }
  json.end();
  return json.text();
}

/// Keeps the entry with that name, or else all entries that mention it.
Checked<void> select_entries(Listing& listing, const std::string& name) {
  const std::vector<std::string> known = names_in(listing.entries);
  const bool is_exact = std::ranges::count(known, name) > 0;
  std::erase_if(listing.entries, [&](const catalog::Entry& entry) {
    return is_exact ? entry.name != name : !entry.matches(name);
  });
  if (!listing.entries.empty()) return {};
  return wrong_usage(fmt::format("no {} matches \"{}\"", listing.topic->singular, name), {},
                     advice_for_name(name, known, std::string(listing.topic->name)));
}

std::string advice_for_topic(const std::string& word) {
  for (const catalog::Topic& topic : catalog::all_topics()) {
    if (std::ranges::count(topic.entries(), word, &catalog::Entry::name) > 0)
      return fmt::format("run 'lockstep list {} {}'", topic.name, shell_word(word));
  }
  return advice_for_name(word, names_in(catalog::all_topics()), "--help");
}

}  // namespace

Checked<ExitCode> list(const ListRequest& request, VerbContext context) {
  std::vector<Listing> listings;
  for (const catalog::Topic& topic : catalog::all_topics()) {
    if (request.what.empty() || catalog::find_topic(request.what) == &topic)
      listings.push_back({&topic, topic.entries()});
  }
  if (listings.empty()) {
    return wrong_usage(fmt::format("unknown topic \"{}\"", request.what), {},
                       advice_for_topic(request.what));
  }
  if (!request.name.empty()) {
    const Checked<void> selected = select_entries(listings.front(), request.name);
    if (!selected) return complain(selected.error());
  }
  if (context.json) {
    context.terminal.out << listings_as_json(listings) << "\n";
    return ExitCode::met;
  }
  print_listings(listings, request.verbose || listings.front().entries.size() == 1,
                 context.terminal);
  return ExitCode::met;
}

}  // namespace lockstep
