#!/usr/bin/python3 -B
"""containers_test.py LOCKSTEP: a node has the processes and mounts that Docker would give it."""

import json
import re
import subprocess
import tarfile
import unittest

from image_builder import busybox, save_image
from project_case import ProjectCase

COMPOSE = 'compose = "compose.yaml"\n'

# The grandchild outlives its parent.
ORPHAN = """
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
int main(void) {
  if (fork() == 0) return fork() == 0 ? sleep(1) : 0;
  for (int child; (child = wait(0)) > 0;) printf("%d\\n", child);
}
"""


class Containers(ProjectCase):
    def setUp(self):
        super().setUp()
        save_image(self.top / "a.tar", [busybox()], Volumes={"/declared": {}},
                   Healthcheck={"Test": ["CMD", "test", "-e", "/tmp/ready"]})

    def compose(self, **services):
        for keys in services.values():
            keys.update(image="./a.tar", command=["sh", "-c", keys["command"].replace("$", "$$")])
        self.write("compose.yaml", json.dumps({"services": services}))

    def printed_by(self, command, *options, **keys):
        self.compose(app=dict(command=command, **keys))
        return self.output_of(COMPOSE, "app-1", *options)

    def test_the_program_is_process_1_unless_it_asks_for_an_init(self):
        script = "kill 1; kill -9 1; kill -STOP 1; (kill 1); echo $$ >/proc/1/fd/1"
        self.assertEqual(self.printed_by(script), ["1"])
        self.assertEqual(self.printed_by("echo $$", init=True), ["2"])

    def test_process_1_waits_for_orphans(self):
        self.write("orphan.c", ORPHAN)
        subprocess.run(["musl-gcc", "-static", "orphan.c"], cwd=self.top, check=True)
        self.assertEqual(self.printed_by("exec /a", volumes=["./a.out:/a"]), ["2", "3"])

    def test_the_settings_of_the_kernel_stay_read_only(self):
        # Lockstep simulates /proc/mounts, but not this spelling.
        script = "grep -E ' /proc(/sys)? ' /proc/./mounts | tail -1 | cut -d' ' -f2,4 | cut -d, -f1"
        self.assertEqual(self.printed_by(script), ["/proc/sys ro"])

    def test_chroot_accepts_only_the_root(self):
        lines = self.printed_by("chroot / echo same; chroot /tmp true; true")
        self.assertEqual(lines[0], "same")
        self.assertIn("not permitted", lines[1])

    def test_a_line_that_is_added_to_the_hosts_file_stays_with_the_others(self):
        lines = self.printed_by("for n in a b; do echo ::1 $n >>/etc/hosts; done; cat /etc/hosts")
        self.assertEqual([lines[0], *lines[-2:]], ["127.0.0.1 localhost", "::1 a", "::1 b"])

    def test_every_mount_point_exists_and_a_restart_empties_only_a_tmpfs(self):
        script = """[ -e /named/f ] && exec echo $$ /*/f
                    touch /named/f /logs/f /declared/f /scratch/f; exit 1"""
        lines = self.printed_by(script, "--duration", "20s", tmpfs="/scratch:size=1m",
                                volumes=["named:/named", "./logs:/logs"])
        self.assertEqual(lines, ["1 /declared/f /logs/f /named/f"])
        self.assertFalse((self.top / "logs").exists())

    def test_the_health_check_of_the_image_is_awaited(self):
        self.compose(slow={"command": "sleep 1.5; touch /v/f /tmp/ready; sleep 99",
                           "volumes": ["v:/v"]},
                     app={"command": "ls /v", "volumes": ["v:/v"],
                          "depends_on": {"slow": {"condition": "service_healthy"}}})
        self.assertEqual(self.output_of(COMPOSE, "app-1", "--duration", "6s"), ["f"])

    def test_replicas_share_a_copy_of_a_bind_mount_but_not_a_volume_in_it(self):
        self.write("data/list", "old\n")
        script = "hostname | tee -a /d/list >>/d/own/list; sleep 1.5; sort /d/list; cat /d/own/list"
        for options, scale in ([], 2), (["--clients", "2"], 1):
            lines = self.printed_by(script, *options, volumes=["./data:/d", "/d/own"], scale=scale)
            self.assertEqual(lines, ["app-1", "app-2", "old", "app-1"])
        self.assertEqual([file.read_text() for file in (self.top / "data").iterdir()], ["old\n"])

    def test_a_mount_inside_the_source_of_another_one_has_the_same_files(self):
        self.write("data/inner/old", "")
        self.compose(other={"command": "mv /i/old /i/new", "volumes": ["./data/inner:/i"]},
                     app={"command": "sleep 1.5; ls /d/inner", "volumes": ["./data:/d:ro"]})
        self.assertEqual(self.output_of(COMPOSE), ["new"])

    def test_reading_a_shared_mount_changes_no_timing_and_its_inodes_repeat(self):
        self.write("code/module", "text\n")

        def digest(command, mode):
            self.compose(app={"command": command, "scale": 2, "volumes": [f"./code:/c:{mode}"]})
            return re.search(r'"digest": ?"(\w+)"', self.run_file(COMPOSE, "--json"))[1]

        self.assertEqual(*(digest("cat /c/* /c/absent; true", mode) for mode in ("ro", "rw")))
        self.assertEqual(*(self.printed_by("stat -c '%i %y %z' /c /c/*", scale=2,
                                           volumes=["./code:/c"]) for _ in range(2)))

    def test_a_mount_that_is_too_large_to_share_is_named(self):
        with self.write("data/large", "").open("w") as large:
            large.truncate(65 << 20)
        for mode in "rw", "ro":
            self.compose(app={"command": "true", "scale": 2, "volumes": [f"./data:/d:{mode}"]})
            for printed in self.run_file(COMPOSE), self.lockstep("test", "--runs", "1"):
                self.assertEqual("warning: the mount /d of app" in printed, mode == "rw", printed)

    def run_database(self, variable):
        """A mock of PostgreSQL, which prints whether it has found the data of its preparation."""
        server = """#!/bin/sh
            mkdir -p /other; [ -e /other/f ] && echo kept; touch /other/f
            trap exit TERM; nc -ll -p 5432 -e true & sleep 0.1
            echo database system is ready to accept connections; wait"""
        layer = busybox().text("server", server).text("usr/bin/psql", "#!/bin/sh")
        for tool in "createdb", "pg_isready":
            layer.entry(f"usr/bin/{tool}", tarfile.SYMTYPE, link="psql")
        save_image(self.top / "db.tar", [layer], Cmd=["/server"], Volumes={"/data": {}})
        return self.run_file('app.command = "true"\n[services.db]\nkind = "postgres"\n'
                             f'image = "db.tar"\nenv.{variable} = "/other"')

    def test_data_outside_the_volumes_is_kept_or_else_reported(self):
        printed = self.run_database("PGDATA")
        self.assertIn("kept", (self.top / "out/node.db-1.log").read_text(), printed)
        self.assertIn("outside its volumes", " ".join(self.run_database("OTHER").split()))

    def test_a_full_disk_is_named_when_the_preparation_fails(self):
        printed = self.run_file("""app = { command = "true", prepare = "sleep 1; false" }
            services.db.command = "fallocate -l 2G /tmp/seed; sleep 9" """)
        self.assertIn("the 1 GiB disk of db-1 is full", " ".join(printed.split()))


unittest.main()
