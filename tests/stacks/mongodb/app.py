"""Counts likes. The wrong variant reads and writes the document in two commands."""
import os
from wsgiref.simple_server import make_server

import pymongo

posts = pymongo.MongoClient(os.environ["MONGO_URL"]).get_database().posts


def like(request, respond):
    if os.environ["VARIANT"] == "right":
        posts.update_one({"_id": 1}, {"$inc": {"likes": 1}})
    else:
        likes = posts.find_one({"_id": 1})["likes"]
        posts.update_one({"_id": 1}, {"$set": {"likes": likes + 1}})
    respond("204 No Content", [])
    return []


make_server("", 8000, like).serve_forever()
