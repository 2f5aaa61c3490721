-module(app).
-export([main/0]).

main() ->
    {ok, Server} = gen_tcp:listen(8000, [{active, false}, {reuseaddr, true}]),
    serve(Server).

serve(Server) ->
    {ok, Client} = gen_tcp:accept(Server),
    spawn(fun() -> try like(Client) after gen_tcp:close(Client) end end),
    serve(Server).

like(Client) ->
    {ok, _} = gen_tcp:recv(Client, 0),
    case os:getenv("VARIANT") of
        "right" -> call("INCR likes");
        _ -> call(["SET likes ", integer_to_list(call("INCRBY likes 0") + 1)])
    end,
    gen_tcp:send(Client, "HTTP/1.0 204 No Content\r\n\r\n").

call(Command) ->
    {ok, Link} = gen_tcp:connect("cache", 6379, [{active, false}]),
    gen_tcp:send(Link, [Command, "\r\n"]),
    case gen_tcp:recv(Link, 0) of
        {ok, ":" ++ Number} -> element(1, string:to_integer(Number));
        {ok, "+" ++ _} -> ok
    end.
