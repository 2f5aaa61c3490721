# frozen_string_literal: true

# Places an order, and allocates stock for each line of its basket.
require 'json'
require 'pg'
require 'webrick'

WRONG = ENV['VARIANT'] == 'wrong'
OPTIONS = { connect_timeout: 3, options: '-c idle_in_transaction_session_timeout=5s' }.freeze

def place_order(number, products)
  db = PG.connect(ENV.fetch('DATABASE_URL'), OPTIONS)
  # Every transaction must lock the stock rows in the same order.
  products = products.sort unless WRONG
  db.transaction do
    db.exec_params('INSERT INTO orders (number) VALUES ($1)', [number])
    products.each do |product|
      db.exec_params('UPDATE stock SET allocated = allocated + 1 WHERE product = $1', [product])
      sleep 0.01 # Calculate the line's tax.
      db.exec_params('INSERT INTO order_lines VALUES ($1, $2)', [number, product])
    end
  end
ensure
  db&.close
end

server = WEBrick::HTTPServer.new(Port: 8000, BindAddress: '0.0.0.0', AccessLog: [])
server.mount_proc('/orders') do |request, response|
  basket = JSON.parse(request.body)
  place_order(basket.fetch('number'), basket.fetch('products'))
  response.status = 201
rescue PG::Error => e
  warn e.message
  response.status = 500
end
trap('TERM') { server.shutdown }
server.start
