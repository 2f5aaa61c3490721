# frozen_string_literal: true

# A periodic job queues a newsletter for all subscribers. The web server lets them unsubscribe.

require 'pg'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
OPTIONS = '-c idle_in_transaction_session_timeout=5s'

def in_transaction(&block)
  db = PG.connect(ENV.fetch('DATABASE_URL'), connect_timeout: 3, options: OPTIONS)
  db.transaction(&block)
  true
rescue PG::Error => e
  warn "the transaction failed: #{e.message}"
  false
ensure
  db&.close
end

def next_page(db, seen)
  if WRONG
    db.exec_params('SELECT id FROM subscribers ORDER BY id LIMIT 50 OFFSET $1', [seen.size])
  else
    last = seen.last || 0
    db.exec_params('SELECT id FROM subscribers WHERE id > $1 ORDER BY id LIMIT 50', [last])
  end
end

def queue_issue(db)
  issue = db.exec('INSERT INTO issues DEFAULT VALUES RETURNING id').getvalue(0, 0)
  seen = []
  until (ids = next_page(db, seen).column_values(0)).empty?
    sleep 0.05 # Simulates rendering the messages.
    db.exec_params('INSERT INTO outbox SELECT $1, unnest($2::int[])', [issue, "{#{ids.join(',')}}"])
    seen.concat(ids)
  end
  db.exec_params('INSERT INTO activity (note) VALUES ($1)', ["queued #{seen.size} messages"])
end

while ARGV.first == 'cron'
  in_transaction { |db| queue_issue(db) }
  sleep 1
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/unsubscribe') do |request, response|
  id = Integer(request.query.fetch('id'))
  saved = in_transaction do |db|
    db.exec_params('DELETE FROM subscribers WHERE id = $1', [id])
    db.exec_params('INSERT INTO activity (note) VALUES ($1)', ["subscriber #{id} left"])
  end
  response.status = saved ? 200 : 503
end
trap('TERM') { server.shutdown }
server.start
