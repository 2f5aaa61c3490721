# frozen_string_literal: true

# Quotes a product's price from a cache. A new revision invalidates the cached price.

require 'pg'
require 'redis'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
CACHE = Redis.new(url: ENV.fetch('REDIS_URL'), timeout: 1)
OPTIONS = '-c idle_in_transaction_session_timeout=5s'

def change_price(db, cents)
  db.exec('BEGIN') unless WRONG
  revision = db.exec(
    'UPDATE products SET revision = revision + 1 WHERE id = 1 RETURNING revision'
  ).getvalue(0, 0)
  db.exec_params('INSERT INTO price_history VALUES ($1, $2)', [revision, cents])
  db.exec_params('UPDATE products SET cents = $1 WHERE id = 1', [cents])
  db.exec('COMMIT') unless WRONG
end

def quote(db)
  revision = db.exec('SELECT revision FROM products WHERE id = 1').getvalue(0, 0)
  cents = CACHE.get("price:1:#{revision}")
  unless cents
    revision, cents = db.exec('SELECT revision, cents FROM products WHERE id = 1').values.first
    CACHE.set("price:1:#{revision}", cents, ex: 300)
  end
  db.exec_params('INSERT INTO quotes VALUES ($1, $2)', [revision, cents])
  cents
end

def with_database(response)
  db = PG.connect(ENV.fetch('DATABASE_URL'), connect_timeout: 3, options: OPTIONS)
  yield db
rescue PG::Error, Redis::BaseError => e
  warn "the request failed: #{e.message}"
  response.status = 503
ensure
  db&.close
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/price') do |request, response|
  with_database(response) { |db| change_price(db, Integer(request.query.fetch('cents'))) }
end
server.mount_proc('/quotes') do |_request, response|
  with_database(response) { |db| response.body = quote(db) }
end
trap('TERM') { server.shutdown }
server.start
