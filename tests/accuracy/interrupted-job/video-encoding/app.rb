# frozen_string_literal: true

# Accepts videos and encodes them in the background. Usage: ruby app.rb web|encoder

require 'pg'

SEGMENTS = 4

def connect
  PG.connect(ENV.fetch('DATABASE_URL'),
             connect_timeout: 3, keepalives_idle: 3, keepalives_interval: 1,
             options: '-c idle_in_transaction_session_timeout=5s')
end

# Encodes one video in each transaction. SIGTERM stops it after the current segment.
class Encoder
  CLAIM = 'SELECT id FROM videos WHERE NOT ready ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED'

  def initialize(wrong:)
    @wrong = wrong
    @stopping = false
  end

  def run
    trap('TERM') { @stopping = true }
    poll until @stopping
  end

  private

  def poll
    @db ||= connect
    @db.exec('BEGIN')
    video = @db.exec(CLAIM).column_values(0).first
    @db.exec(video && process(video) ? 'COMMIT' : 'ROLLBACK')
    sleep 0.3 unless video
  rescue PG::Error => e
    warn "encoding failed: #{e.message}"
    @db&.close
    @db = nil
    sleep 0.5
  end

  def process(video)
    SEGMENTS.times do |number|
      break if @stopping

      sleep 0.05 # Simulates the codec.
      @db.exec_params('INSERT INTO segments VALUES ($1, $2)', [video, number])
    end
    return false if @stopping && !@wrong

    @db.exec_params('UPDATE videos SET ready = true WHERE id = $1', [video])
    true
  end
end

def serve
  require 'webrick'
  server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
  server.mount_proc('/videos') do |request, response|
    id = Integer(request.query.fetch('id'))
    db = connect
    db.exec_params('INSERT INTO videos (id) VALUES ($1) ON CONFLICT DO NOTHING', [id])
    response.status = 202
  rescue PG::Error => e
    warn "cannot accept video #{id}: #{e.message}"
    response.status = 503
  ensure
    db&.close
  end
  trap('TERM') { server.shutdown }
  server.start
end

ARGV.first == 'web' ? serve : Encoder.new(wrong: ENV.fetch('VARIANT') == 'wrong').run
