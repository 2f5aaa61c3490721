# frozen_string_literal: true

# Reserves kayaks during checkout, and frees abandoned ones. Usage: ruby app.rb web|sweeper

require 'mysql2'
require 'uri'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
URL = URI(ENV.fetch('DATABASE_URL'))

def transaction
  db = Mysql2::Client.new(
    host: URL.host, username: URL.user, password: URL.password, database: URL.path[1..],
    connect_timeout: 3, read_timeout: 5,
    init_command: 'SET innodb_lock_wait_timeout = 3, idle_transaction_timeout = 10'
  )
  db.query('BEGIN')
  yield(db).tap { db.query('COMMIT') }
rescue Mysql2::Error => e
  warn "the transaction failed: #{e.message}"
  503
ensure
  db&.close
end

def reserve(db, id)
  db.query('UPDATE fleet SET available = available - 1 WHERE id = 1 AND available > 0')
  return 409 if db.affected_rows.zero?

  db.query("INSERT INTO rentals VALUES (#{id}, 'reserved', NOW(3) + INTERVAL 1 SECOND)")
  201
end

def confirm(db, id)
  rental = db.query("SELECT state FROM rentals WHERE id = #{id}").first
  return 410 unless rental && rental['state'] == 'reserved'

  sleep 0.02 # Simulates preparing the rental agreement.
  guard = WRONG ? '' : " AND state = 'reserved'"
  db.query("UPDATE rentals SET state = 'confirmed' WHERE id = #{id}#{guard}")
  status = db.affected_rows == 1 ? 200 : 410
  db.query("INSERT INTO checkout_log (rental, status) VALUES (#{id}, #{status})")
  status
end

def sweep(db)
  db.query('SELECT available FROM fleet WHERE id = 1 FOR UPDATE')
  db.query("UPDATE rentals SET state = 'expired' WHERE state = 'reserved' AND deadline < NOW(3)")
  freed = db.affected_rows
  db.query("UPDATE fleet SET available = available + #{freed} WHERE id = 1") if freed.positive?
end

while ARGV.first == 'sweeper'
  transaction { |db| sweep(db) }
  sleep 0.3
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
%i[reserve confirm].each do |action|
  server.mount_proc("/#{action}") do |request, response|
    response.status = transaction { |db| send(action, db, Integer(request.query.fetch('id'))) }
  end
end
trap('TERM') { server.shutdown }
server.start
