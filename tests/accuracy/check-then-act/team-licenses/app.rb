# frozen_string_literal: true

# Adds a user to a team, if the team's plan has a free license.

require 'mysql2'
require 'uri'
require 'webrick'

WRONG = ENV.fetch('VARIANT') == 'wrong'
URL = URI(ENV.fetch('DATABASE_URL'))

def connect
  Mysql2::Client.new(
    host: URL.host, username: URL.user, password: URL.password, database: URL.path[1..],
    connect_timeout: 3, read_timeout: 5,
    init_command: 'SET innodb_lock_wait_timeout = 3, idle_transaction_timeout = 5'
  )
end

def value(db, statement)
  db.query(statement, as: :array).first.first
end

def default_role(db)
  db.escape(value(db, "SELECT content FROM settings WHERE name = 'default_role'"))
end

def join(db, team, user)
  role = default_role(db) if WRONG
  licenses = value(db, "SELECT licenses FROM teams WHERE id = #{team} FOR UPDATE")
  role ||= default_role(db)
  return 409 if value(db, "SELECT COUNT(*) FROM members WHERE team = #{team}") >= licenses

  sleep 0.04 # Simulates preparing the user's workspace.
  db.query("INSERT INTO members (user, team, role) VALUES (#{user}, #{team}, '#{role}')")
  201
end

server = WEBrick::HTTPServer.new(BindAddress: '0.0.0.0', Port: 8000, AccessLog: [])
server.mount_proc('/members') do |request, response|
  user = Integer(request.query.fetch('user'))
  db = connect
  db.query('BEGIN')
  response.status = join(db, user / 4, user)
  db.query("INSERT INTO invitation_log (user, status) VALUES (#{user}, #{response.status})")
  db.query('COMMIT')
rescue Mysql2::Error => e
  warn "the invitation failed: #{e.message}"
  response.status = 503
ensure
  db&.close
end
trap('TERM') { server.shutdown }
server.start
