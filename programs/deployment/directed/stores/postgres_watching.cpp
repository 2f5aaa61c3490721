#include "programs/deployment/directed/stores/postgres_watching.hpp"

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// A row must print alike in every session, so that its text identifies it.
constexpr const char* output_settings =
    "SET timezone = 'UTC'{0} SET datestyle = 'ISO'{0} SET intervalstyle = 'postgres'{0} "
    "SET extra_float_digits = 3{0} SET bytea_output = 'hex'{0}";

/// The changes have no sequence, because the program's lastval() would return its value. A
/// publication of all tables allows a DELETE only in a table with a replica identity.
constexpr const char* watching_tables = R"sql(
CREATE SCHEMA lockstep_data;
CREATE TABLE lockstep_data.changes (number pg_lsn DEFAULT pg_current_wal_insert_lsn(),
  relation oid, whole text, item text, n int);
ALTER TABLE lockstep_data.changes REPLICA IDENTITY FULL;
CREATE TABLE lockstep_data.sequences (number int, id oid, first bigint, most bigint);
ALTER TABLE lockstep_data.sequences REPLICA IDENTITY FULL;
CREATE TABLE lockstep_data.copies (relation oid, item text, n bigint);
CREATE TABLE lockstep_data.unsummed (id oid);)sql";

/// {waiter} is the lock of the one statement that waits at the gate.
constexpr const char* noting_functions = R"sql(
CREATE FUNCTION lockstep_data.note_all(target oid, n int) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('INSERT INTO lockstep_data.changes (relation, whole, item, n) SELECT %s,
    lockstep_row::text, to_json(lockstep_row), %s FROM ONLY %s lockstep_row',
    target, n, target::regclass);
END $$;
CREATE FUNCTION lockstep_data.note() RETURNS trigger LANGUAGE plpgsql
SECURITY DEFINER {settings} AS $$
BEGIN
  IF {is_quiet} THEN RETURN NULL; END IF;
  IF TG_OP = 'TRUNCATE' THEN PERFORM lockstep_data.note_all(TG_RELID, -1); END IF;
  IF TG_OP IN ('UPDATE', 'DELETE') THEN
    INSERT INTO lockstep_data.changes VALUES (DEFAULT, TG_RELID, OLD::text, to_json(OLD), -1);
  END IF;
  IF TG_OP IN ('UPDATE', 'INSERT') THEN
    INSERT INTO lockstep_data.changes VALUES (DEFAULT, TG_RELID, NEW::text, to_json(NEW), 1);
  END IF;
  IF pg_try_advisory_lock_shared({gate}) THEN
    PERFORM pg_advisory_unlock_shared({gate});
  ELSIF pg_try_advisory_lock({waiter}) THEN
    PERFORM pg_advisory_lock_shared({gate});
    PERFORM pg_advisory_unlock_shared({gate}), pg_advisory_unlock({waiter});
  END IF;
  RETURN NULL;
END $$;)sql";

/// A program that reserves blocks of IDs keeps them in memory, so such sequences are never reset.
/// Only a trigger that is enabled ALWAYS fires under `session_replication_role = replica`.
/// TimescaleDB refuses that for its hypertables.
constexpr const char* watching_function = R"sql(
CREATE FUNCTION lockstep_data.watch(target oid, is_late bool) RETURNS void LANGUAGE plpgsql
SET lockstep.is_quiet = on AS $$
DECLARE
  kind "char" := (SELECT relkind FROM pg_class WHERE oid = target AND relnamespace{users});
  enabling text;
BEGIN
  IF kind = 'S' AND NOT EXISTS (SELECT FROM lockstep_data.sequences WHERE id = target) THEN
    EXECUTE format('INSERT INTO lockstep_data.sequences
      SELECT (SELECT count(*) + 1 FROM lockstep_data.sequences), seqrelid, last_value, seqmax
      FROM %s, pg_sequence WHERE seqrelid = %s AND seqincrement = 1 AND seqcache = 1',
      target::regclass, target);
  END IF;
  IF kind IS NULL OR kind NOT IN ('r', 'f') THEN RETURN; END IF;
  IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = target AND tgname = 'lockstep_data') THEN
    EXECUTE format('CREATE TRIGGER lockstep_data AFTER INSERT OR UPDATE OR DELETE ON %s
      FOR EACH ROW EXECUTE PROCEDURE lockstep_data.note()', target::regclass);
    IF kind = 'r' AND is_late THEN PERFORM lockstep_data.note_all(target, 1); END IF;
  END IF;
  IF kind = 'r' AND NOT EXISTS (SELECT FROM pg_trigger
      WHERE tgrelid = target AND tgname = 'lockstep_truncate') THEN
    EXECUTE format('CREATE TRIGGER lockstep_truncate BEFORE TRUNCATE ON %s
      EXECUTE PROCEDURE lockstep_data.note()', target::regclass);
  END IF;
  SELECT string_agg('ENABLE ALWAYS TRIGGER ' || tgname, ', ') INTO enabling FROM pg_trigger
    WHERE tgrelid = target AND tgname IN ('lockstep_data', 'lockstep_truncate')
      AND tgenabled <> 'A';
  IF enabling IS NULL THEN RETURN; END IF;
  BEGIN
    EXECUTE format('ALTER TABLE ONLY %s %s', target::regclass, enabling);
  EXCEPTION WHEN feature_not_supported THEN NULL;
  END;
END $$;)sql";

/// An event trigger also fires for a statement in a routine, and before any other session can see
/// the new table. https://www.postgresql.org/docs/current/event-trigger-definition.html
constexpr const char* definition_triggers = R"sql(
CREATE FUNCTION lockstep_data.note_definition() RETURNS event_trigger LANGUAGE plpgsql
SECURITY DEFINER {settings} AS $$
DECLARE one record;
BEGIN
  IF {is_quiet} THEN RETURN; END IF;
  IF TG_EVENT = 'sql_drop' THEN
    INSERT INTO lockstep_data.changes (n)
      SELECT 0 FROM pg_event_trigger_dropped_objects() WHERE original AND NOT is_temporary;
    UPDATE lockstep_data.sequences SET id = NULL WHERE id IN
      (SELECT objid FROM pg_event_trigger_dropped_objects() WHERE object_type = 'sequence');
    RETURN;
  END IF;
  FOR one IN SELECT classid, objid FROM pg_event_trigger_ddl_commands()
      WHERE schema_name IS DISTINCT FROM 'pg_temp' LOOP
    INSERT INTO lockstep_data.changes (n) VALUES (0);
    IF one.classid = 'pg_class'::regclass THEN PERFORM lockstep_data.watch(one.objid, true); END IF;
  END LOOP;
END $$;
CREATE EVENT TRIGGER lockstep_definitions ON ddl_command_end
  EXECUTE PROCEDURE lockstep_data.note_definition();
CREATE EVENT TRIGGER lockstep_drops ON sql_drop EXECUTE PROCEDURE lockstep_data.note_definition();
ALTER EVENT TRIGGER lockstep_definitions ENABLE ALWAYS;
ALTER EVENT TRIGGER lockstep_drops ENABLE ALWAYS;)sql";

/// A short large object is shown as it is, so that a time in it does not hide the rest.
constexpr const char* copying_function = R"sql(
CREATE VIEW lockstep_data.large_objects AS
SELECT m.oid AS id, (SELECT CASE WHEN max(pageno) = 0 THEN min(encode(data, 'escape'))
    ELSE md5(string_agg(pageno || md5(data), '' ORDER BY pageno)) END
  FROM pg_largeobject WHERE loid = m.oid) AS content FROM pg_largeobject_metadata m;
CREATE FUNCTION lockstep_data.compare_copies()
RETURNS TABLE (object text, fields text, added bigint) LANGUAGE plpgsql {settings} AS $$
DECLARE one record;
BEGIN
  FOR one IN SELECT oid, relname, relispopulated FROM pg_class
      WHERE relkind = 'm' AND relnamespace{users} OR oid = 'lockstep_data.large_objects'::regclass
      ORDER BY 1 LOOP
    RETURN QUERY EXECUTE format('WITH found AS (INSERT INTO lockstep_data.copies
      SELECT %1$s, item, sum(n) FROM (
        SELECT item, -n AS n FROM lockstep_data.copies WHERE relation = %1$s %2$s) AS all_rows
      GROUP BY item HAVING sum(n) <> 0 RETURNING *)
      SELECT %3$L::text, item, n FROM found ORDER BY n, item', one.oid,
      CASE WHEN one.relispopulated THEN format(
        'UNION ALL SELECT to_json(lockstep_row)::text, 1 FROM %s lockstep_row', one.oid::regclass)
      END, one.relname);
  END LOOP;
END $$;)sql";

/// A STABLE function sees the snapshot of the query that calls it, so a concurrent write is either
/// in both the table and `changes`, or in neither. A table that is not summed can change unseen
/// only if its triggers or columns change, which gives their catalog rows another xmin.
constexpr const char* checksum_function = R"sql(
CREATE FUNCTION lockstep_data.sum_tables() RETURNS TABLE (id oid, n bigint, hashes bigint)
LANGUAGE plpgsql STABLE {settings} AS $$
DECLARE one oid;
BEGIN
  FOR one IN SELECT oid FROM pg_class WHERE relkind = 'r' AND relnamespace{users}
      AND oid NOT IN (SELECT u.id FROM lockstep_data.unsummed u) LOOP
    CONTINUE WHEN pg_relation_size(one) = 0;
    RETURN QUERY EXECUTE format('SELECT %s::oid, count(*),
      coalesce(sum(hashtext(lockstep_row::text)), 0) FROM ONLY %s lockstep_row',
      one, one::regclass);
  END LOOP;
END $$;
CREATE VIEW lockstep_data.checksums AS
SELECT id, sum(n) AS n, sum(hashes) AS hashes, '' AS version FROM (
    SELECT * FROM lockstep_data.sum_tables() UNION ALL
    SELECT relation, -n, -n * hashtext(whole)::bigint FROM lockstep_data.changes WHERE n <> 0
  ) AS parts WHERE id NOT IN (SELECT id FROM lockstep_data.unsummed) GROUP BY id
UNION ALL SELECT id, NULL, NULL, concat(
    ARRAY(SELECT xmin::text FROM pg_trigger
      WHERE tgrelid = id AND tgname LIKE 'lockstep%' ORDER BY 1),
    ARRAY(SELECT xmin::text FROM pg_attribute WHERE attrelid = id AND attnum > 0 ORDER BY 1))
  FROM lockstep_data.unsummed;)sql";

/// A trigger cannot see a virtual generated column, so its rows print differently there.
/// https://www.postgresql.org/docs/current/ddl-generated-columns.html
/// An extension may write to its own tables with C code that fires no trigger.
constexpr const char* watching_start = R"sql(
SELECT count(lockstep_data.watch(oid, false)) FROM (SELECT oid FROM pg_class
  WHERE relkind IN ('r', 'f', 'S') AND relnamespace{users} ORDER BY 1) AS relations;
INSERT INTO lockstep_data.unsummed SELECT oid FROM pg_class c WHERE relnamespace{users}
  AND (relkind = 'f' OR relkind = 'r' AND (NOT {sums_large_tables} AND pg_relation_size(oid)
    + coalesce(pg_relation_size(nullif(reltoastrelid, 0)), 0) > 256 * 1024
    OR c.oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')
    OR EXISTS (SELECT FROM pg_attribute a
      WHERE attrelid = c.oid AND attnum > 0 AND to_json(a) ->> 'attgenerated' = 'v')));
SELECT count(*) FROM lockstep_data.compare_copies())sql";

}  // namespace

std::string postgres_sql(const char* text, Variables values) {
  values.insert(
      values.end(),
      {{"settings", fill_in(output_settings, {{"0", ""}}) + " SET search_path = pg_catalog"},
       {"users", "::regnamespace::text !~ '^(pg_|information_schema$|lockstep_data$)'"},
       {"is_quiet", "current_setting('lockstep.is_quiet', true) = 'on'"},
       {"gate", "1819239275, 1"},
       {"waiter", "1819239275, 2"}});
  return fill_in(text, values);
}

std::string postgres_session_settings() {
  return fill_in(output_settings, {{"0", ";"}}) +
         " SET lock_timeout = '5s'; SET statement_timeout = 0; SET jit = off;"
         " SET synchronous_commit = off; SET standard_conforming_strings = on;"
         " SET default_transaction_isolation = 'read committed';"
         " SET max_parallel_workers_per_gather = 0; SET lockstep.is_quiet = on";
}

std::string postgres_watching_script(bool sums_large_tables) {
  std::string script;
  for (const char* part : {watching_tables, noting_functions, watching_function, copying_function,
                           checksum_function, definition_triggers, watching_start})
    script += postgres_sql(part, {{"sums_large_tables", sums_large_tables ? "true" : "false"}});
  return script;
}

}  // namespace lockstep::deployment
