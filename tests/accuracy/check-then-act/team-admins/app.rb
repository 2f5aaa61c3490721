# frozen_string_literal: true

# Lets an administrator step down, unless the team would have no administrator left.

require 'pg'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
MEMBERS = 500
OPTIONS = '-c idle_in_transaction_session_timeout=5s'

def step_down(db, member)
  team = db.exec_params('SELECT team FROM members WHERE id = $1', [member]).getvalue(0, 0)
  if WRONG
    db.exec_params('SELECT 1 FROM members WHERE id = $1 FOR UPDATE', [member])
  else
    db.exec_params('SELECT 1 FROM teams WHERE id = $1 FOR UPDATE', [team])
  end
  others = db.exec_params(
    'SELECT count(*) FROM members WHERE team = $1 AND admin AND id <> $2', [team, member]
  )
  return false if others.getvalue(0, 0).to_i.zero?

  db.exec_params('UPDATE members SET admin = false WHERE id = $1', [member])
  db.exec_params("INSERT INTO audit_log VALUES ($1, 'stepped down')", [member])
  true
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/step-down') do |request, response|
  member = Integer(request.query.fetch('member')) % MEMBERS
  db = PG.connect(ENV.fetch('DATABASE_URL'), connect_timeout: 3, options: OPTIONS)
  db.exec('BEGIN')
  changed = step_down(db, member)
  db.exec('COMMIT')
  response.body = changed ? "stepped down\n" : "still the last administrator\n"
rescue PG::Error => e
  warn "member #{member} cannot step down: #{e.message}"
  response.status = 503
ensure
  db&.close
end
trap('TERM') { server.shutdown }
server.start
