#include "programs/deployment/directed/change_queries.hpp"

#include <fmt/core.h>

#include <cctype>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

// Nobody reads the table of changes during the run, and it has no index. So it blocks no
// transaction, and causes no serialization failure.
std::string postgres_triggers(std::size_t skipped_ids) {
  return fmt::format(R"sql(
SET lock_timeout = '5s';
CREATE SCHEMA lockstep_data;
CREATE TABLE lockstep_data.changes (name text, item text, n int);
CREATE FUNCTION lockstep_data.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
  IF TG_OP <> 'INSERT' THEN
    INSERT INTO lockstep_data.changes VALUES (TG_TABLE_NAME, to_json(OLD), -1);
  END IF;
  IF TG_OP <> 'DELETE' THEN
    INSERT INTO lockstep_data.changes VALUES (TG_TABLE_NAME, to_json(NEW), 1);
  END IF;
  RETURN NULL;
END $$;
DO $$
DECLARE one record;
BEGIN
  FOR one IN SELECT oid::regclass AS name, relkind FROM pg_class WHERE relkind IN ('r', 'S')
      AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$|lockstep_data$)' LOOP
    IF one.relkind = 'r' THEN
      EXECUTE format('CREATE TRIGGER lockstep_data AFTER INSERT OR UPDATE OR DELETE ON %s
                      FOR EACH ROW EXECUTE PROCEDURE lockstep_data.note()', one.name);
    ELSIF {0} > 0 THEN
      PERFORM setval(one.name, nextval(one.name) + {0});
    END IF;
  END LOOP;
END $$)sql",
                     skipped_ids);
}

std::string mysql_tables_query() {
  return R"sql(
SET group_concat_max_len = 1048576;
SELECT CONCAT('`', REPLACE(t.table_name, '`', '``'), '`'), QUOTE(t.table_name), t.auto_increment,
  GROUP_CONCAT(QUOTE(column_name), ', ',
    IF(data_type REGEXP 'blob|binary|bit|geom|point|polygon|linestring', 'HEX', ''),
    '({row}.`', REPLACE(column_name, '`', '``'), '`)')
FROM information_schema.tables t JOIN information_schema.columns c USING (table_name)
WHERE t.table_schema = DATABASE() AND c.table_schema = DATABASE() AND table_type = 'BASE TABLE'
GROUP BY 1, 2, 3)sql";
}

std::vector<std::string> mysql_triggers(const Rows& tables, std::size_t skipped_ids) {
  constexpr std::size_t longest_argument = 50'000;  // Linux allows 128 KiB.
  const std::string start = "SET lock_wait_timeout = 5;";
  std::vector<std::string> scripts{
      start +
      "CREATE DATABASE IF NOT EXISTS lockstep_data; CREATE TABLE IF NOT EXISTS "
      "lockstep_data.changes (name text, item longtext, n int);"};
  for (int number = 0; const Row& table : tables) {
    if (scripts.back().size() > longest_argument) scripts.push_back(start);
    const auto values = [&](const char* row, int count) {
      return fmt::format("({}, JSON_OBJECT({}), {})", table.at(1).bytes,
                         fill_in(table.at(3).bytes, {{"row", row}}), count);
    };
    const Variables triggers{{"INSERT", values("NEW", 1)},
                             {"DELETE", values("OLD", -1)},
                             {"UPDATE", values("OLD", -1) + ", " + values("NEW", 1)}};
    for (const auto& [action, rows] : triggers) {
      scripts.back() += fmt::format(
          "CREATE TRIGGER lockstep_data_{} AFTER {} ON {} FOR EACH ROW INSERT INTO "
          "lockstep_data.changes VALUES {};",
          ++number, action, table[0].bytes, rows);
    }
    if (const auto next = number_in<std::size_t>(table[2].bytes); next && skipped_ids > 0)
      scripts.back() +=
          fmt::format("ALTER TABLE {} AUTO_INCREMENT = {};", table[0].bytes, *next + skipped_ids);
  }
  return scripts;
}

std::string redis_keys_query(const Words& keys) {
  std::string names;
  for (const std::string& key : keys) {
    names += '"';
    for (const char letter : key) {
      const auto byte = static_cast<unsigned char>(letter);
      names +=
          std::isalnum(byte) != 0 ? std::string(1, letter) : fmt::format("\\{:03}", unsigned{byte});
    }
    names += "\",";
  }
  return fill_in(R"lua(EVAL '
local out = {}
for _, key in ipairs({{keys}}) do
  local function add(field, value)
    out[#out + 1] = key; out[#out + 1] = field; out[#out + 1] = value
  end
  local kind = redis.call("TYPE", key).ok
  if kind == "string" then
    add("", redis.call("GET", key))
  elseif kind == "list" or kind == "set" then
    local all = kind == "set" and redis.call("SMEMBERS", key) or redis.call("LRANGE", key, 0, -1)
    for _, one in ipairs(all) do add("", one) end
  elseif kind == "stream" then
    for _, one in ipairs(redis.call("XRANGE", key, "-", "+")) do
      add("", table.concat(one[2], " "))
    end
  elseif kind == "hash" or kind == "zset" then
    local all = kind == "hash" and redis.call("HGETALL", key)
      or redis.call("ZRANGE", key, 0, -1, "WITHSCORES")
    for i = 1, #all, 2 do add(all[i], all[i + 1]) end
  end
end
return out' 0)lua",
                 {{"keys", names}});
}

}  // namespace lockstep::deployment
