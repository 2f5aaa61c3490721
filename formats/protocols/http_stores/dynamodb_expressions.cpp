#include "formats/protocols/http_stores/dynamodb_expressions.hpp"

#include <algorithm>
#include <cctype>
#include <span>

#include "core/cut.hpp"
#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

/// DynamoDB rejects a longer one.
constexpr std::size_t longest_expression = 4096;
constexpr int deepest_condition = 32;

Field attribute_field(const std::string& name, const nlohmann::json& typed, WallTime clock) {
  if (members_of(typed).empty()) return {name};
  const auto& [type, value] = *members_of(typed).begin();
  if (type == "NULL") return {name};
  if (value.is_boolean()) return {name, boolean_value(value.get<bool>())};
  const std::string text =
      cut(value.is_string() ? value.get<std::string>() : value.dump(), longest_text);
  return stored_field(name, type == "N" ? number_value(text) : string_value(text), clock);
}

struct ExpressionToken {
  enum class Kind : std::uint8_t { sign, path, value };

  Kind kind{};
  std::string word{};  // Keywords are signs, in upper case.
  Field value{};
};
using ExpressionTokens = std::span<const ExpressionToken>;

ExpressionToken sign_token(std::string word) {
  return {ExpressionToken::Kind::sign, std::move(word)};
}

ExpressionToken word_token(std::string_view word, const nlohmann::json& request, WallTime clock) {
  if (word.starts_with(':')) {
    const nlohmann::json& values = member_of(request, "ExpressionAttributeValues");
    return {ExpressionToken::Kind::value, "?", attribute_field("", member_of(values, word), clock)};
  }
  const std::string upper = ascii_upper(std::string(word));
  if (is_one_of(upper, {"AND", "OR", "NOT", "BETWEEN", "IN", "SET", "REMOVE", "ADD", "DELETE"}))
    return sign_token(upper);
  std::string path;
  while (!word.empty()) {
    const std::string_view part = word.substr(0, word.find_first_of(".[#", 1));
    path += part.starts_with('#')
                ? cut(string_at(member_of(request, "ExpressionAttributeNames"), part), longest_text)
                : std::string(part);
    word.remove_prefix(part.size());
  }
  return {ExpressionToken::Kind::path, path};
}

std::vector<ExpressionToken> tokens_of_expression(const nlohmann::json& request, const char* member,
                                                  WallTime clock) {
  const auto is_in_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("_#:.[]").find(static_cast<char>(c)) < 6;
  };
  const std::string expression = string_at(request, member).substr(0, longest_expression);
  std::vector<ExpressionToken> tokens;
  for (std::string_view rest = expression; !rest.empty();) {
    std::string_view word(rest.begin(), std::ranges::find_if_not(rest, is_in_word));
    if (!word.empty()) {
      tokens.push_back(word_token(word, request, clock));
    } else {
      word = rest.substr(0, is_one_of(rest.substr(0, 2), {"<=", ">=", "<>"}) ? 2 : 1);
      if (word.front() > ' ') tokens.push_back(sign_token(std::string(word)));
    }
    rest.remove_prefix(word.size());
  }
  return tokens;
}

/// Writes the older parameter as the expression that means the same.
std::vector<ExpressionToken> tokens_of_expected(const nlohmann::json& request, WallTime clock) {
  constexpr std::pair<std::string_view, const char*> signs[] = {
      {"", "="}, {"EQ", "="}, {"NE", "<>"}, {"LT", "<"}, {"LE", "<="}, {"GT", ">"}, {"GE", ">="}};
  std::vector<ExpressionToken> tokens;
  for (const auto& [name, test] : members_of(member_of(request, "Expected"))) {
    if (!tokens.empty())
      tokens.push_back(
          sign_token(string_at(request, "ConditionalOperator") == "OR" ? "OR" : "AND"));
    const ExpressionToken path{ExpressionToken::Kind::path, name};
    const std::string comparison = string_at(test, "ComparisonOperator");
    if (member_of(test, "Exists") == false || comparison == "NULL") {
      tokens.insert(tokens.end(), {{ExpressionToken::Kind::path, "attribute_not_exists"},
                                   sign_token("("),
                                   path,
                                   sign_token(")")});
      continue;
    }
    const auto& list = elements_of(member_of(test, "AttributeValueList"));
    const auto* const sign =
        std::ranges::find(signs, comparison, [](auto one) { return one.first; });
    const Field value =
        attribute_field("", list.empty() ? member_of(test, "Value") : list[0], clock);
    tokens.insert(tokens.end(), {path,
                                 sign_token(sign == std::end(signs) ? comparison : sign->second),
                                 {ExpressionToken::Kind::value, "?", value}});
  }
  return tokens;
}

bool is_sign(const ExpressionToken& token, std::initializer_list<std::string_view> words) {
  return token.kind == ExpressionToken::Kind::sign && is_one_of(token.word, words);
}

ExpressionText text_of_tokens(ExpressionTokens tokens) {
  ExpressionText all;
  for (const ExpressionToken* previous = nullptr; const ExpressionToken& token : tokens) {
    const bool is_joined = previous == nullptr || is_sign(*previous, {"("}) ||
                           is_sign(token, {")", ","}) ||
                           (is_sign(token, {"("}) && previous->kind == ExpressionToken::Kind::path);
    const std::string space = is_joined ? "" : " ";
    const bool is_value = token.kind == ExpressionToken::Kind::value;
    all.shape += space + token.word;
    all.text += space + (is_value ? sql_literal(token.value.value) : token.word);
    previous = &token;
  }
  return all;
}

/// Splits at the sign, outside of parentheses. The AND of a BETWEEN does not count.
std::vector<ExpressionTokens> split_at_sign(ExpressionTokens tokens, std::string_view sign) {
  std::vector<ExpressionTokens> parts;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    depth += is_sign(tokens[i], {"("}) ? 1 : is_sign(tokens[i], {")"}) ? -1 : 0;
    if (depth != 0 || !is_sign(tokens[i], {sign})) continue;
    if (i >= 2 && is_sign(tokens[i - 2], {"BETWEEN"})) continue;
    parts.push_back(tokens.subspan(begin, i - begin));
    begin = i + 1;
  }
  parts.push_back(tokens.subspan(begin));
  return parts;
}

/// What a condition demands.
struct ItemTest {
  std::vector<Field> equal{};
  std::vector<std::string> missing{};  // attributes
  std::optional<Field> earlier_than{};
  bool has_more = false;
  bool admits_absence = false;
};

ItemTest comparison_test(ExpressionTokens tokens) {
  using Kind = ExpressionToken::Kind;
  if (tokens.size() == 4 && tokens[0].word == "attribute_not_exists")
    return {.missing = {tokens[2].word}, .admits_absence = true};
  if (tokens.size() != 3) return {.has_more = true};
  const bool is_reversed = tokens[0].kind == Kind::value;
  const ExpressionToken& path = tokens[is_reversed ? 2 : 0];
  const ExpressionToken& operand = tokens[is_reversed ? 0 : 2];
  if (path.kind != Kind::path || operand.kind != Kind::value) return {.has_more = true};
  const Field field{path.word, operand.value.value, operand.value.time};
  if (tokens[1].word == "=") return {.equal = {field}};
  const bool is_less =
      tokens[1].word != "<>" && tokens[1].word.starts_with(is_reversed ? '>' : '<');
  return {.earlier_than = is_less && field.time ? std::optional(field) : std::nullopt,
          .has_more = true};
}

ItemTest test_of(ExpressionTokens tokens, int depth) {
  if (depth > deepest_condition) return {.has_more = true};
  for (const bool is_any : {true, false}) {
    const std::vector<ExpressionTokens> parts = split_at_sign(tokens, is_any ? "OR" : "AND");
    if (parts.size() == 1) continue;
    ItemTest all{.has_more = is_any, .admits_absence = !is_any};
    for (const ExpressionTokens part : parts) {
      const ItemTest one = test_of(part, depth + 1);
      if (!all.earlier_than) all.earlier_than = one.earlier_than;
      all.admits_absence = is_any ? all.admits_absence || one.admits_absence
                                  : all.admits_absence && one.admits_absence;
      if (is_any) continue;
      all.has_more |= one.has_more;
      all.equal.insert(all.equal.end(), one.equal.begin(), one.equal.end());
      all.missing.insert(all.missing.end(), one.missing.begin(), one.missing.end());
    }
    return all;
  }
  if (tokens.size() > 2 && is_sign(tokens.front(), {"("}) && is_sign(tokens.back(), {")"}))
    return test_of(tokens.subspan(1, tokens.size() - 2), depth + 1);
  const bool denies_existence =
      tokens.size() >= 5 && is_sign(tokens.front(), {"NOT"}) &&
      (tokens[1].word == "attribute_exists" || tokens[2].word == "attribute_exists");
  if (denies_existence && tokens.size() <= 7)
    return {.missing = {tokens[tokens.size() == 5 ? 3 : 4].word}, .admits_absence = true};
  return comparison_test(tokens);
}

/// One action of a clause, such as "n = n + :one" of SET, or "owner" of REMOVE.
Field updated_field(const std::string& clause, ExpressionTokens action) {
  const std::string& name = action.front().word;
  if (clause == "SET" && action.size() == 3 && action[2].kind == ExpressionToken::Kind::value)
    return {name, action[2].value.value, action[2].value.time};
  const bool names_itself = std::ranges::count(action, name, &ExpressionToken::word) > 1;
  return {.name = name, .is_relative = names_itself || clause == "ADD" || clause == "DELETE"};
}

std::vector<ExpressionToken> tokens_of_attribute_updates(const nlohmann::json& request,
                                                         WallTime clock) {
  std::vector<ExpressionToken> tokens;
  for (const auto& [name, update] : members_of(member_of(request, "AttributeUpdates"))) {
    const nlohmann::json& value = member_of(update, "Value");
    const std::string action = string_at(update, "Action");
    const bool sets = action.empty() || action == "PUT";
    tokens.push_back(sign_token(sets ? "SET" : value.is_null() ? "REMOVE" : action));
    tokens.push_back({ExpressionToken::Kind::path, name});
    if (sets) tokens.push_back(sign_token("="));
    if (!value.is_null())
      tokens.push_back({ExpressionToken::Kind::value, "?", attribute_field("", value, clock)});
  }
  return tokens;
}

}  // namespace

std::vector<Field> item_fields(const nlohmann::json& item, WallTime clock) {
  std::vector<Field> fields;
  for (const auto& [name, value] : members_of(item))
    fields.push_back(attribute_field(name, value, clock));
  return fields;
}

ExpressionText read_item_condition(const nlohmann::json& request, const char* member,
                                   WallTime clock, DataAccess& access) {
  std::vector<ExpressionToken> tokens = tokens_of_expression(request, member, clock);
  if (tokens.empty()) tokens = tokens_of_expected(request, clock);
  if (tokens.empty()) return {};
  const ItemTest test = test_of(tokens, 0);
  // PutItem does not say which attributes are its key, but only those are certain to be in it.
  const std::vector<Field>& key = access.key_fields > 0 ? access.where : access.values;
  const bool lacks_key = std::ranges::any_of(test.missing, [&](const std::string& name) {
    return std::ranges::count(key, name, &Field::name) > 0;
  });
  const bool creates = lacks_key && access.writes() && access.kind != DataAccess::Kind::remove;
  if (creates) {
    access.kind = DataAccess::Kind::create;
    access.values.insert(access.values.begin(), access.where.begin(), access.where.end());
  }
  access.is_conditional = true;
  access.where.insert(access.where.end(), test.equal.begin(), test.equal.end());
  access.earlier_than = test.earlier_than;
  access.has_other_condition = test.has_more || (!creates && !test.missing.empty());
  access.admits_absence = !creates && test.admits_absence;
  return text_of_tokens(tokens);
}

ExpressionText read_item_update(const nlohmann::json& request, WallTime clock, DataAccess& access) {
  std::vector<ExpressionToken> tokens = tokens_of_expression(request, "UpdateExpression", clock);
  if (tokens.empty()) tokens = tokens_of_attribute_updates(request, clock);
  const auto begins_clause = [](const ExpressionToken& token) {
    return is_sign(token, {"SET", "REMOVE", "ADD", "DELETE"});
  };
  for (auto clause = tokens.begin(); clause != tokens.end();) {
    const auto end = std::find_if(clause + 1, tokens.end(), begins_clause);
    for (const ExpressionTokens action : split_at_sign({clause + 1, end}, ",")) {
      if (!action.empty()) access.values.push_back(updated_field(clause->word, action));
    }
    clause = end;
  }
  const auto is_chosen = [](const Field& one) { return !one.is_relative && !one.time; };
  const bool adjusts = std::ranges::any_of(access.values, &Field::is_relative) &&
                       std::ranges::none_of(access.values, is_chosen);
  access.kind = adjusts ? DataAccess::Kind::adjust : DataAccess::Kind::overwrite;
  return text_of_tokens(tokens);
}

}  // namespace lockstep::protocols
