# frozen_string_literal: true

# Takes payouts from a queue table, and records a debit and a credit for each.
require 'pg'

WRONG = ENV['VARIANT'] == 'wrong'
OPTIONS = {
  connect_timeout: 3, keepalives_idle: 2, keepalives_interval: 1, keepalives_count: 3,
  options: '-c idle_in_transaction_session_timeout=5s'
}.freeze
CLAIM = <<~SQL
  UPDATE payouts SET done = true
  WHERE id = (SELECT id FROM payouts WHERE NOT done ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
  RETURNING id, cents
SQL

# SIGTERM raises a SignalException, which is not a StandardError.
def commit_unless_failed(db)
  db.exec('BEGIN')
  yield
rescue StandardError
  failed = true
  raise
ensure
  db.exec(failed ? 'ROLLBACK' : 'COMMIT')
end

def commit_if_finished(db)
  db.exec('BEGIN')
  result = yield
  finished = true
  result
ensure
  db.exec(finished ? 'COMMIT' : 'ROLLBACK')
end

def transaction(db, &block)
  WRONG ? commit_unless_failed(db, &block) : commit_if_finished(db, &block)
end

def pay_next(db)
  payout = db.exec(CLAIM).first
  return false unless payout

  id = payout['id']
  cents = Integer(payout['cents'])
  db.exec_params("INSERT INTO ledger VALUES ($1, 'platform', $2)", [id, -cents])
  sleep 0.1 # Render the seller's statement.
  db.exec_params("INSERT INTO ledger VALUES ($1, 'seller', $2)", [id, cents])
  true
end

loop do
  db = PG.connect(ENV.fetch('DATABASE_URL'), OPTIONS)
  loop do
    paid = transaction(db) { pay_next(db) }
    sleep(paid ? 0.1 : 0.5)
  end
rescue PG::Error => e
  warn "payout failed: #{e.message}"
  sleep 0.5
ensure
  db&.close
end
