# frozen_string_literal: true

# Records product returns. A relay copies each return to the feed that a logistics partner reads.

require 'pg'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
AFTER_POSITION = 'id > (SELECT position FROM relay)'
NOT_IN_FEED = 'NOT EXISTS (SELECT FROM feed WHERE feed.parcel = returns.parcel)'

def transaction(&block)
  db = PG.connect(ENV.fetch('DATABASE_URL'), connect_timeout: 3, tcp_user_timeout: 3000)
  db.exec("SET idle_in_transaction_session_timeout = '5s'")
  db.transaction(&block)
ensure
  db&.close
end

def record(db, parcel)
  db.exec_params('INSERT INTO returns (parcel) VALUES ($1)', [parcel])
  sleep rand(0.005..0.15) # Simulates calculating the refund.
  db.exec_params("INSERT INTO audit_log (parcel, action) VALUES ($1, 'returned')", [parcel])
end

def relay(db)
  filter = WRONG ? AFTER_POSITION : NOT_IN_FEED
  rows = db.exec("SELECT id, parcel FROM returns WHERE #{filter} ORDER BY id LIMIT 20").to_a
  return if rows.empty?

  rows.each do |row|
    db.exec_params('INSERT INTO feed VALUES ($1) ON CONFLICT DO NOTHING', [row['parcel']])
  end
  db.exec_params('UPDATE relay SET position = $1, batches = batches + 1', [rows.last['id']])
end

while ARGV.first == 'relay'
  begin
    transaction { |db| relay(db) }
  rescue PG::Error => e
    warn "the batch will be retried: #{e.message}"
  end
  sleep 0.2
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/returns') do |request, response|
  transaction { |db| record(db, Integer(request.query.fetch('parcel'))) }
  response.status = 201
rescue PG::Error => e
  warn "the return was not recorded: #{e.message}"
  response.status = 503
end
trap('TERM') { server.shutdown }
server.start
