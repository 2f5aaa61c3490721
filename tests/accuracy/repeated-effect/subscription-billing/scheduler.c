/* Bills subscriptions that are due. An advisory lock admits one scheduler at a time. */
#include <postgresql/libpq-fe.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool wrong;

/* Returns NULL if the statement fails. The parameter is optional. */
static PGresult* query(PGconn* db, const char* sql, const char* parameter) {
  PGresult* result = PQexecParams(db, sql, parameter ? 1 : 0, NULL, &parameter, NULL, NULL, 0);
  const ExecStatusType status = PQresultStatus(result);
  if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) return result;
  PQclear(result);
  return NULL;
}

static bool execute(PGconn* db, const char* sql, const char* parameter) {
  PGresult* result = query(db, sql, parameter);
  const bool succeeded = result != NULL;
  PQclear(result);
  return succeeded;
}

static bool bill(PGconn* db, const char* id) {
  const char* invoice = "INSERT INTO invoices SELECT id, period FROM subscriptions WHERE id = $1";
  const char* advance =
      "UPDATE subscriptions SET period = period + 1, due = now() + interval '1 s' WHERE id = $1";
  /* The lock excludes other schedulers, but it does not make the two writes atomic. */
  if (!wrong && !execute(db, "BEGIN", NULL)) return false;
  if (!execute(db, invoice, id) || !execute(db, advance, id)) return false;
  return wrong || execute(db, "COMMIT", NULL);
}

static bool tick(PGconn* db) {
  PGresult* lock = query(db, "SELECT pg_try_advisory_lock(12)", NULL);
  if (!lock) return false;
  const bool acquired = strcmp(PQgetvalue(lock, 0, 0), "t") == 0;
  PQclear(lock);
  if (!acquired) return true;

  PGresult* due = query(db, "SELECT id FROM subscriptions WHERE due <= now() ORDER BY id", NULL);
  bool succeeded = due != NULL;
  for (int row = 0; succeeded && row < PQntuples(due); row++) {
    succeeded = bill(db, PQgetvalue(due, row, 0));
  }
  PQclear(due);
  return succeeded && execute(db, "SELECT pg_advisory_unlock(12)", NULL);
}

int main(void) {
  const char* variant = getenv("VARIANT");
  wrong = variant && strcmp(variant, "wrong") == 0;
  const char* keys[] = {
      "dbname", "connect_timeout", "keepalives_idle", "keepalives_interval", "options", NULL};
  const char* values[] = {getenv("DATABASE_URL"),
                          "3",
                          "2",
                          "1",
                          "-c idle_session_timeout=5s -c idle_in_transaction_session_timeout=5s",
                          NULL};
  for (;;) {
    PGconn* db = PQconnectdbParams(keys, values, 1);
    while (PQstatus(db) == CONNECTION_OK && tick(db)) usleep(400000);
    fprintf(stderr, "billing failed: %s", PQerrorMessage(db));
    /* Closing the session rolls back its transaction and releases its lock. */
    PQfinish(db);
    usleep(500000);
  }
}
