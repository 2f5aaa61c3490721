"""Records signatures. The last of a contract's two signatures completes the contract."""

import os
import time
from contextlib import closing

import psycopg2
from flask import Flask

WRONG = os.environ.get("VARIANT") == "wrong"
app = Flask(__name__)


def connect():
    return psycopg2.connect(
        os.environ["DATABASE_URL"],
        connect_timeout=3,
        tcp_user_timeout=3000,
        options="-c idle_in_transaction_session_timeout=5s -c lock_timeout=3s",
    )


def complete_if_signed(sql, contract):
    if not WRONG:
        sql.execute("SELECT 1 FROM contracts WHERE id = %s FOR UPDATE", [contract])
    sql.execute("SELECT count(*) FROM signers WHERE contract = %s AND signed IS NULL", [contract])
    if sql.fetchone() == (0,):
        sql.execute("UPDATE contracts SET state = 'completed' WHERE id = %s", [contract])


@app.post("/signers/<int:signer>/signature")
def sign(signer):
    with closing(connect()) as db:
        sql = db.cursor()
        sql.execute("UPDATE signers SET signed = now() WHERE id = %s RETURNING contract", [signer])
        row = sql.fetchone()
        if not row:
            return "unknown signer\n", 404
        complete_if_signed(sql, row[0])
        time.sleep(0.05)  # Simulates sealing the audit record.
        sql.execute("INSERT INTO audit_trail (signer, action) VALUES (%s, 'signed')", [signer])
        db.commit()
    return "signed\n"


@app.errorhandler(psycopg2.Error)
def unavailable(error):
    app.logger.warning("the signature may be missing: %s", error)
    return "try again\n", 503
