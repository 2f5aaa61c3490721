# Uses mysql2 for drivers_test.py. The argument is the server's host name.
require "bigdecimal"
require "date"
require "mysql2"

def item(id)
  [id, -5_000_000_000 * id, id % 3 == 0 ? nil : "it's \"?\", \\ é", BigDecimal("-12.005"),
   Time.utc(1999, 12, 31, 23, 59, 59, 250_000), id.even?]
end

def must_fail
  yield
rescue Mysql2::Error
  nil
else
  raise "the statement succeeded"
end

client = Mysql2::Client.new(host: ARGV[0], database: "shop", username: "ann", encoding: "utf8mb4")
# Streaming opens a cursor, and fetches each row with COM_STMT_FETCH.
STREAM = { stream: true, cache_rows: false }.freeze
client.prepare("SELECT GET_LOCK(?, ?)").execute("job", 5, **STREAM).to_a
insert = client.prepare("INSERT INTO items VALUES (?, ?, ?, ?, ?, ?)")
select = client.prepare("SELECT * FROM items WHERE id <= ?")
(1..6).each do |id|
  insert.execute(*item(id))
  select.execute(id).to_a
end
client.prepare("SELECT ?, ?, ?, '?'").execute(-0.125, Date.new(2024, 2, 29), -2**63).to_a
cursor = client.prepare("SELECT id FROM items WHERE id <= ?")
[4, 0, 2].each { |id| cursor.execute(id, **STREAM).to_a }
client.query("SELECT * FROM items WHERE note = '#{client.escape(item(1)[2])}'")
must_fail { client.prepare("SELECT missing FROM items WHERE id = ?") }

client.query("BEGIN")
client.prepare("UPDATE items SET amount = amount + ? WHERE is_open = ?").execute(-1, true)
client.prepare("UPDATE items SET is_open = ? WHERE is_open = ?").execute(true, true)
client.query("UPDATE items SET is_open = true WHERE id <= 3")
client.query("SAVEPOINT before_insert")
client.query("DELETE FROM items WHERE id > 4")
must_fail { insert.execute(*item(1)) }
client.query("ROLLBACK TO SAVEPOINT before_insert")
client.query("COMMIT")
client.prepare("SELECT RELEASE_LOCK(?)").execute("job").to_a
client.close
