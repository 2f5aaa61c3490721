#!/usr/bin/python3 -B
"""shop_test.py LOCKSTEP: runs the example shop from a Compose file and images in a registry."""

import glob
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from image_builder import Layer, save_image

SHOP = Path(__file__).resolve().parents[3] / "examples/ticket_shop"
LOCKSTEP = os.path.abspath(sys.argv.pop(1))
PACKAGES = "/usr/lib/python3/dist-packages"

# As in database images, it starts as root, switches users, and fills an empty data directory
# through a temporary server.
DATABASE_ENTRY = """#!/usr/bin/env bash
set -e
if [ "$(id -u)" = 0 ]; then
  mkdir -p "$PGDATA" /var/run/postgresql
  find "$PGDATA" /var/run/postgresql ! -user server -exec chown server {} +
  chmod 700 "$PGDATA"
  exec gosu server "$0" "$@"
fi
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username="$POSTGRES_USER" --pwfile=<(echo "$POSTGRES_PASSWORD")
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  pg_ctl -o "-c listen_addresses=''" -w start
  psql -U "$POSTGRES_USER" -d postgres -c "CREATE DATABASE $POSTGRES_DB"
  for file in /docker-entrypoint-initdb.d/*.sql; do psql -U "$POSTGRES_USER" -f "$file"; done
  pg_ctl -m fast -w stop
fi
exec "$@" -c 'listen_addresses=*'
"""

CACHE_ENTRY = """#!/bin/sh
chown -R server .
exec setpriv --reuid server --regid server --clear-groups "$@"
"""

COMPOSE = """
services:
  db:
    image: ${REGISTRY}/postgres:15
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD}
      POSTGRES_DB: shop
    volumes: [data:/var/lib/postgresql/data, ./schema.sql:/docker-entrypoint-initdb.d/1.sql:ro]
    healthcheck: {test: pg_isready}
  cache:
    image: ${REGISTRY}/redis:7
  migrate: &shop
    image: ${REGISTRY}/shop
    command: [python3, migrate.py]
    depends_on: {db: {condition: service_healthy}}
    environment:
      REDIS_URL: redis://cache/0
      DATABASE_URL: postgresql://shop:${DB_PASSWORD}@db/shop
  web:
    <<: *shop
    command: null
    restart: always
    depends_on: {migrate: {condition: service_completed_successfully}, cache: null}
volumes:
  data:
"""

MIGRATION = """import os, psycopg2
with psycopg2.connect(os.environ["DATABASE_URL"]) as db:
    db.cursor().execute("CREATE VIEW sold AS SELECT * FROM tickets")
"""

DEPLOYMENT = """compose = "compose.yaml"
duration = "4s"

[nodes.web]
replicas = 2

[[load]]
post = "/concerts/1/tickets"

[[invariant]]
name = "no seat is sold twice"
sql = "SELECT count(*) = count(DISTINCT seat) FROM sold"
"""


def build_images(folder):
    home = Path(max(glob.glob("/usr/lib/postgresql/*")))
    tools = [home / "bin" / name for name in ("postgres", "initdb", "pg_ctl", "psql")]
    database = Layer().copy(
        *tools, home / "lib/plpgsql.so", home / "lib/dict_snowball.so", "/usr/share/zoneinfo/UTC",
        f"/usr/share/postgresql/{home.name}", "sh", "bash", "env", "id", "mkdir", "find", "chown",
        "chmod", "gosu").text("entry.sh", DATABASE_ENTRY)
    data = "/var/lib/postgresql/data"
    save_image(folder / "postgres:15", [database], Entrypoint=["/entry.sh"], Cmd=["postgres"],
               Env=[f"PATH={home}/bin:/usr/bin:/usr/sbin", f"PGDATA={data}"],
               Volumes={data: {}}, ExposedPorts={"5432/tcp": {}})
    cache = Layer().copy("redis-server", "redis-cli", "sh", "chown", "setpriv")
    save_image(folder / "redis:7", [cache.text("entry.sh", CACHE_ENTRY)], WorkingDir="/data",
               Entrypoint=["/entry.sh"], Cmd=["redis-server", "--protected-mode", "no"],
               Volumes={"/data": {}})
    modules = "flask werkzeug jinja2 markupsafe itsdangerous click blinker gunicorn psycopg2 redis"
    modules += " async_timeout pkg_resources packaging"
    python = Layer().copy("python3", "gunicorn", f"/usr/lib/python3.{sys.version_info.minor}",
                          *glob.glob(f"{PACKAGES}/gunicorn-*"),
                          *(f"{PACKAGES}/{name}" for name in modules.split()))
    code = Layer(is_base=False).text("app/shop.py", (SHOP / "shop.py").read_text())
    save_image(folder / "shop", [python, code.text("app/migrate.py", MIGRATION)], User="server",
               WorkingDir="/app", Cmd=["gunicorn", "-b", "0.0.0.0:8000", "shop:app"],
               ExposedPorts={"8000/tcp": {}})


class Shop(unittest.TestCase):
    @classmethod
    def start_registry(cls):
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        settings = {"version": "0.1", "http": {"addr": f"127.0.0.1:{port}"},
                    "storage": {"filesystem": {"rootdirectory": str(cls.top / "registry")}}}
        (cls.top / "registry.yml").write_text(json.dumps(settings))
        registry = subprocess.Popen(["docker-registry", "serve", cls.top / "registry.yml"],
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        cls.addClassCleanup(registry.wait)
        cls.addClassCleanup(registry.kill)
        while registry.poll() is None:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        return f"127.0.0.1:{port}"

    @classmethod
    def setUpClass(cls):
        cls.top = Path(cls.enterClassContext(tempfile.TemporaryDirectory(dir="/tmp")))
        cls.top.chmod(0o755)
        cls.project = cls.top / "project"
        cls.project.mkdir()
        address = cls.start_registry()
        build_images(cls.top)
        for name in "postgres:15", "redis:7", "shop":
            archive = (cls.top / name).rename(cls.top / "image.tar")
            subprocess.run(["skopeo", "copy", "--quiet", "--dest-tls-verify=false",
                            "--dest-compress-level=1", f"docker-archive:{archive}",
                            f"docker://{address}/{name}"], check=True)
        shutil.copy(SHOP / "schema.sql", cls.project)
        (cls.project / ".env").write_text(f"REGISTRY={address}\nDB_PASSWORD=PASSWORD-4711\n")
        (cls.project / "compose.yaml").write_text(COMPOSE)
        (cls.project / "lockstep.toml").write_text(DEPLOYMENT)
        if os.getuid() == 0:
            shutil.chown(cls.project, 65534, 65534)

    def lockstep(self, *arguments):
        """As root, it hides Flask, PostgreSQL and Redis, and becomes an ordinary user.

        That user may not enter /run/containers, as on a machine where root has used Podman.
        """
        command = [LOCKSTEP, *arguments, "--json"]
        if os.getuid() == 0:
            script = f"""mount -t tmpfs none /usr/lib/postgresql; mount -t tmpfs none {PACKAGES}
                for tool in redis-server redis-cli; do mount --bind /dev/null /usr/bin/$tool; done
                mount -t tmpfs -o mode=755 none /run; mkdir -m 700 /run/containers
                exec setpriv --reuid 65534 --regid 65534 --clear-groups "$@" """
            command = ["unshare", "--mount", "sh", "-ec", script, "sh", *command]
        done = subprocess.run(command, cwd=self.project, capture_output=True, text=True,
                              env={"PATH": "/usr/bin:/usr/sbin", "HOME": str(self.project)})
        self.assertTrue(done.stdout, done.stderr)
        return json.loads(done.stdout)

    def test_the_bug_is_found_and_its_files_have_the_digests_but_not_the_password(self):
        result = self.lockstep("test", "--runs", "1", "-o", "out")
        self.assertEqual(result["status"], "bug", result)
        self.assertEqual(result["findings"][0]["mechanism"], "read-before-lock")
        saved = (self.project / "out/finding.data-damage.toml").read_text()
        self.assertRegex(saved, "web=sha256:[0-9a-f]{64}")
        for file in (self.project / "out").iterdir():
            self.assertNotIn(b"PASSWORD-4711", file.read_bytes(), file)

    def test_one_seed_gives_one_digest_in_ten_processes(self):
        runs = [self.lockstep("run", ".", "--set", "traffic=steady", "--duration", "2s",
                              "--clients", "1") for _ in range(10)]
        self.assertEqual(len({run["digest"] for run in runs}), 1)
        self.assertIn("holds", [verdict["status"] for verdict in runs[0]["verdicts"]
                                if verdict["property"] == "invariants"], runs[0])


unittest.main()
