# frozen_string_literal: true

# Redeems an amount from a gift card. An advisory lock protects each card's balance.

require 'pg'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
OPTIONS = '-c lock_timeout=3s -c idle_in_transaction_session_timeout=5s -c idle_session_timeout=5s'

# After an error, the caller closes the connection, which also releases the lock.
def with_card_lock(db, card)
  db.exec_params('SELECT pg_advisory_lock($1)', [card])
  result = yield
  db.exec_params('SELECT pg_advisory_unlock($1)', [card])
  result
end

def debit(db, card, cents)
  balance = db.exec_params('SELECT cents FROM cards WHERE id = $1', [card]).getvalue(0, 0).to_i
  return false if balance < cents

  db.exec_params('UPDATE cards SET cents = $1 WHERE id = $2', [balance - cents, card])
  db.exec_params('INSERT INTO redemptions (card, cents) VALUES ($1, $2)', [card, cents])
  true
end

def audited(db, card)
  db.transaction do
    accepted = yield
    sleep 0.02 # Simulates rendering the receipt.
    db.exec_params('INSERT INTO audit_log (card, accepted) VALUES ($1, $2)', [card, accepted])
    accepted
  end
end

def redeem(db, card, cents)
  if WRONG
    audited(db, card) { with_card_lock(db, card) { debit(db, card, cents) } }
  else
    with_card_lock(db, card) { audited(db, card) { debit(db, card, cents) } }
  end
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/redemptions') do |request, response|
  card, cents = request.query.fetch_values('card', 'cents').map { |value| Integer(value) }
  db = PG.connect(ENV.fetch('DATABASE_URL'), connect_timeout: 3, options: OPTIONS)
  response.status = redeem(db, card, cents) ? 201 : 402
rescue PG::Error => e
  warn "the redemption failed: #{e.message}"
  response.status = 503
ensure
  db&.close
end
trap('TERM') { server.shutdown }
server.start
