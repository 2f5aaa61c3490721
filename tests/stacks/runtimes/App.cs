// Both variants take a lock, but the wrong one reads the counter before it has the lock.
using System.Net.Sockets;
using System.Text;

const string Release =
    "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";
var isWrong = Environment.GetEnvironmentVariable("VARIANT") == "wrong";
var app = WebApplication.Create(args);
app.MapPost("/likes", async () => {
  using var link = new TcpClient();
  await link.ConnectAsync("cache", 6379);
  using var replies = new StreamReader(link.GetStream());
  async Task<string?> Call(params string[] words) {
    var parts = words.Select(word => $"${word.Length}\r\n{word}\r\n");
    var command = $"*{words.Length}\r\n" + string.Concat(parts);
    await link.GetStream().WriteAsync(Encoding.ASCII.GetBytes(command));
    var reply = await replies.ReadLineAsync();
    if (reply == null || reply[0] == '-') throw new IOException(reply);
    return reply == "$-1" ? null : reply[0] == '$' ? await replies.ReadLineAsync() : reply;
  }

  var token = Guid.NewGuid().ToString();
  var likes = isWrong ? await Call("GET", "likes") : null;
  while (await Call("SET", "lock", token, "NX", "PX", "3000") == null) await Task.Delay(100);
  try {
    if (!isWrong) likes = await Call("GET", "likes");
    await Call("SET", "likes", $"{int.Parse(likes ?? "0") + 1}");
  } finally {
    await Call("EVAL", Release, "1", "lock", token);
  }
});
app.Run("http://0.0.0.0:8000");
