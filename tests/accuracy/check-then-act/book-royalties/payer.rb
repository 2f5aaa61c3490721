# frozen_string_literal: true

# Creates a bank transfer for each open royalty statement. Several hosts share the work.

require 'pg'
require 'socket'

WRONG = ENV.fetch('VARIANT') == 'wrong'
LIMITS = {
  connect_timeout: 3, tcp_user_timeout: 3000, options: '-c idle_in_transaction_session_timeout=5s'
}.freeze
NEXT_STATEMENT = <<~SQL
  SELECT id, author, copies FROM statements WHERE NOT paid
  ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
SQL
HEARTBEAT = 'INSERT INTO heartbeats VALUES ($1, now()) ON CONFLICT (host) DO UPDATE SET at = now()'

def pay(db, statement)
  id, author, copies = statement.values_at('id', 'author', 'copies')
  rate = db.exec_params('SELECT cents_per_copy FROM authors WHERE id = $1', [author]).getvalue(0, 0)
  sleep 0.15 # Simulates calculating the taxes.
  cents = Integer(copies) * Integer(rate)
  db.exec_params('INSERT INTO transfers (statement, cents) VALUES ($1, $2)', [id, cents])
  db.exec_params('UPDATE statements SET paid = true WHERE id = $1', [id])
end

def pay_next(db)
  if WRONG
    statement = db.exec(NEXT_STATEMENT).first
    statement && db.transaction { pay(db, statement) }
  else
    db.transaction { db.exec(NEXT_STATEMENT).first&.then { |row| pay(db, row) } }
  end
end

loop do
  PG.connect(ENV.fetch('DATABASE_URL'), **LIMITS) do |db|
    db.exec_params(HEARTBEAT, [Socket.gethostname])
    sleep 0.05 while pay_next(db)
  end
  sleep 1
rescue PG::Error => e
  warn "the next run will retry: #{e.message}"
  sleep 1
end
