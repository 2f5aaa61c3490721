"""HOST PORT DATABASE USER PASSWORD [ping | setup | query COMMAND | load FILE]

Lockstep's client for MongoDB. Commands are documents in Extended JSON. Without an action, it loads
its standard input.
"""
import json
import sys
import time
from typing import Any

try:
    import pymongo
    from bson import Decimal128, ObjectId, json_util
except ImportError:
    sys.exit("error: the service mongodb needs PyMongo: apt-get install python3-pymongo")

HOST, PORT, DATABASE, USER, PASSWORD, *ACTION = sys.argv[1:]
UNAUTHORIZED = 13


def connect(**login: Any) -> Any:
    return pymongo.MongoClient(HOST, int(PORT), directConnection=True,
                               serverSelectionTimeoutMS=5000, **login)


def documents_of(command: object, client: Any) -> list[Any]:
    """Runs a command, and returns all that it finds."""
    if not isinstance(command, dict) or not command:
        raise ValueError('a command is a document, such as {"count": "orders"}')
    database = client[command.get("$db", DATABASE)]
    command = {key: value for key, value in command.items() if key != "$db"}
    if "aggregate" in command:
        command.setdefault("cursor", {})
    with client.start_session(causal_consistency=False) as session:
        reply = database.command(command, session=session)
        if reply.get("writeErrors"):
            raise ValueError(reply["writeErrors"][0]["errmsg"])
        if "cursor" not in reply:
            return [{"value": value} for value in reply.get("values", [reply.get("n", reply)])]
        cursor = reply["cursor"]
        documents = list(cursor["firstBatch"])
        while cursor["id"]:
            more = {"getMore": cursor["id"], "collection": cursor["ns"].split(".", 1)[1]}
            cursor = database.command(more, session=session)["cursor"]
            documents += cursor["nextBatch"]
        return documents


def run(command: object) -> list[Any]:
    """A login takes much CPU time, and only a server with --auth needs one."""
    try:
        return documents_of(command, CLIENT)
    except pymongo.errors.OperationFailure as error:
        if error.code != UNAUTHORIZED or not PASSWORD:
            raise
        return documents_of(command, connect(username=USER, password=PASSWORD))


def ping() -> Any:
    return CLIENT.admin.command("isMaster")


def setup() -> None:
    if ping().get("isreplicaset"):
        options = CLIENT.admin.command("getCmdLineOpts")["parsed"]["replication"]
        CLIENT.admin.command("replSetInitiate", {
            "_id": options.get("replSet") or options["replSetName"],
            "members": [{"_id": 0, "host": HOST + ":" + PORT}]})
        while not ping()["ismaster"]:
            time.sleep(0.1)
    # A URL's authSource is one of these two.
    for database in sorted({"admin", DATABASE}) if USER and PASSWORD else []:
        connect()[database].command("createUser", USER, pwd=PASSWORD,
                                    roles=[{"role": "root", "db": "admin"}])


def plain(value: object) -> Any:
    return str(value) if isinstance(value, (ObjectId, Decimal128)) else json_util.default(value)


def projected_fields(command: dict[str, Any]) -> list[str]:
    """A field that no document has must be NULL, or the unique _id would take its place."""
    projection = command.get("projection") or {}
    for stage in command.get("pipeline", []):
        if not stage.keys() & {"$match", "$sort", "$skip", "$limit"}:
            projection = stage.get("$project", {})
    return [path.split(".")[0] for path, is_wanted in projection.items() if is_wanted]


def query(text: str) -> None:
    """Prints a JSON list for each document. With its _id, no row could equal another."""
    command = json_util.loads(text)
    documents = run(command)
    keys = projected_fields(command) + [key for one in documents for key in one]
    columns = list(dict.fromkeys(key for key in keys if key != "_id"))
    for document in documents:
        print(json.dumps([document.get(key) for key in columns or ["_id"]], default=plain))


def load(file: "str | int" = 0) -> None:
    with open(file, encoding="utf-8") as text:
        commands = json_util.loads(text.read())
    for command in commands if isinstance(commands, list) else [commands]:
        run(command)


CLIENT = connect()
try:
    name, *arguments = ACTION or ["load"]
    actions: dict[str, Any] = {"ping": ping, "setup": setup, "query": query, "load": load}
    actions[name](*arguments)
except json.JSONDecodeError as error:
    sys.exit('error: write commands in JSON, such as {"count": "orders"}: %s' % error)
except (ValueError, pymongo.errors.PyMongoError) as error:
    sys.exit("error: %s" % (getattr(error, "details", None) or {}).get("errmsg", error))
