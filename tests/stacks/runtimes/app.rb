require "socket"

def call(command)
  reply = TCPSocket.open("cache", 6379) { |link| link.write("#{command}\r\n") && link.readline }
  raise IOError, reply unless reply.start_with?(":", "+")

  reply[1..].to_i
end

server = TCPServer.new("0.0.0.0", 8000)
loop do
  Thread.new(server.accept) do |client|
    next unless client.gets("\r\n\r\n")

    call(ENV["VARIANT"] == "right" ? "INCR likes" : "SET likes #{call('INCRBY likes 0') + 1}")
    client.write("HTTP/1.0 204 No Content\r\n\r\n")
  ensure
    client.close
  end
end
