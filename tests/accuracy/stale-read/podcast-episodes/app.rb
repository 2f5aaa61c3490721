# frozen_string_literal: true

# Accepts podcast episodes, and measures their length in a job. Usage: ruby app.rb web|worker

require 'pg'
require 'redis'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
QUEUE = Redis.new(timeout: 2, reconnect_attempts: 0)
LIMITS = { connect_timeout: 3, tcp_user_timeout: 3000 }.freeze

def with_database(&block)
  PG.connect(ENV.fetch('DATABASE_URL'), **LIMITS, &block)
end

def create_episode(db, id)
  db.transaction do
    db.exec_params('INSERT INTO episodes (id, title) VALUES ($1, $2)', [id, "Episode #{id}"])
    QUEUE.rpush('jobs:waiting', id) if WRONG
    sleep 0.01 * (id % 5) # Simulates rendering the show notes.
    db.exec_params("INSERT INTO activities (episode, action) VALUES ($1, 'created')", [id])
  end
  QUEUE.rpush('jobs:waiting', id) unless WRONG
end

def measure(db, id)
  episode = db.exec_params('SELECT title FROM episodes WHERE id = $1', [id]).first
  return warn "discarding the job, because episode #{id} was deleted" unless episode

  sleep 0.02 # Simulates decoding the audio.
  db.exec_params('UPDATE episodes SET seconds = 1800 WHERE id = $1', [id])
end

def work(db)
  id = QUEUE.lindex('jobs:active', 0)
  id ||= QUEUE.blmove('jobs:waiting', 'jobs:active', 'LEFT', 'RIGHT', timeout: 1)
  return unless id

  measure(db, id)
  QUEUE.lrem('jobs:active', 1, id)
  QUEUE.incr('stats:processed')
end

while ARGV.first == 'worker'
  begin
    with_database { |db| loop { work(db) } }
  rescue PG::Error, Redis::BaseError => e
    warn "the worker will retry: #{e.message}"
    sleep 0.5
  end
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/episodes') do |request, response|
  with_database { |db| create_episode(db, Integer(request.query.fetch('id'))) }
  response.status = 201
rescue PG::Error, Redis::BaseError => e
  warn "the upload failed: #{e.message}"
  response.status = 503
end
trap('TERM') { server.shutdown }
server.start
