# frozen_string_literal: true

# Stores uploaded photos, and creates their thumbnails in a background worker.

require 'pg'
require 'redis'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
QUEUE = Redis.new(url: ENV.fetch('REDIS_URL'), timeout: 2)

def with_database
  db = PG.connect(ENV.fetch('DATABASE_URL'), connect_timeout: 3, tcp_user_timeout: 3000)
  yield db
ensure
  db&.close
end

def upload(db, id)
  db.transaction do
    db.exec_params('INSERT INTO photos (id) VALUES ($1)', [id])
    QUEUE.lpush('thumbnails', id) if WRONG
    db.exec_params("INSERT INTO activity (photo, action) VALUES ($1, 'uploaded')", [id])
    sleep 0.02 # Simulates the other callbacks of the model.
  end
  QUEUE.lpush('thumbnails', id) unless WRONG
end

def create_thumbnail(db, id)
  if db.exec_params('SELECT id FROM photos WHERE id = $1', [id]).ntuples.zero?
    warn "photo #{id} was deleted, so its job is discarded"
  else
    db.exec_params('INSERT INTO thumbnails VALUES ($1, 128) ON CONFLICT DO NOTHING', [id])
  end
end

def work
  id = QUEUE.lindex('started', -1) || QUEUE.brpoplpush('thumbnails', 'started', timeout: 1)
  return unless id

  with_database { |db| create_thumbnail(db, id) }
  QUEUE.lrem('started', 0, id)
  QUEUE.incr('stats:processed')
rescue PG::Error, Redis::BaseError => e
  warn "the job will be retried: #{e.message}"
  sleep 0.5
end

loop { work } if ARGV.first == 'worker'

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/photos') do |request, response|
  with_database { |db| upload(db, Integer(request.query.fetch('id'))) }
  response.status = 201
rescue PG::Error, Redis::BaseError => e
  warn "the upload failed: #{e.message}"
  response.status = 503
end
trap('TERM') { server.shutdown }
server.start
