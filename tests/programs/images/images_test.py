#!/usr/bin/python3 -B
"""images_test.py LOCKSTEP: runs small container images as nodes."""

import json
import os
import select
import subprocess
import tarfile
import unittest
from pathlib import Path

from image_builder import Layer, busybox, save_image
from project_case import ProjectCase

# Threads race for a counter, so the output shows how they were scheduled.
THREADS = """
#include <pthread.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
static int count;
static void* work(void* name) {
  for (int i = 0; i < 20; ++i) { int seen = count; usleep(100); count = seen + 1; }
  printf("%s saw %d\\n", (char*)name, count);
  return 0;
}
int main(void) {
  pthread_t threads[3];
  for (int i = 0; i < 3; ++i) pthread_create(&threads[i], 0, work, "abc" + i);
  for (int i = 0; i < 3; ++i) pthread_join(threads[i], 0);
  if (fork() == 0) _exit(0);
  printf("child %d\\n", wait(0) > 0);
}
"""


class Images(ProjectCase):
    def test_a_node_has_the_entry_point_variables_user_and_directory_of_its_image(self):
        script = '#!/bin/sh\necho "$@" $A $B $(id -un) $HOME $(pwd)\ntest -e /usr/bin/python3'
        save_image(self.top / "a.tar", [busybox().text("start", script + " || echo alone")],
                   Entrypoint=["/start"], Cmd=["one"], Env=["A=1", "B=2"], User="server",
                   WorkingDir="/srv/app")
        self.assertEqual(self.output_of('[app]\nimage = "a.tar"\nenv.B = "3"'),
                         ["one 1 3 server /var/lib/server /srv/app", "alone"])
        self.assertEqual(self.output_of('[app]\nimage = "a.tar"\ncommand = "two"')[0][:4], "two ")

    def test_a_node_gets_the_files_that_a_cluster_gives_to_its_clients(self):
        serve = "echo all system priority classes are created; python3 -m http.server 6443"
        for name, text in (("etcd", "echo serving client traffic; sleep 99"),
                           ("kube-apiserver", serve)):
            (self.top / "bin" / name).write_text("#!/bin/sh\n" + text)
            (self.top / "bin" / name).chmod(0o755)
        save_image(self.top / "a.tar", [busybox()], User="server",
                   Cmd=["sh", "-c", "grep kind $KUBECONFIG"])
        self.assertEqual(self.output_of('services.api = "kubernetes"\napp.image = "a.tar"'),
                         ["kind: Config"])

    def test_a_later_layer_replaces_and_deletes_files(self):
        base = busybox().text("x/a", "").text("x/b", "").text("y/c", "")
        later = Layer(is_base=False).text("x/.wh.a", "").text("y/.wh..wh..opq", "").text("y/d", "")
        save_image(self.top / "a.tar", [base, later], Cmd=["sh", "-c", "echo x/* y/*"])
        self.assertEqual(self.output_of('[app]\nimage = "a.tar"'), ["x/b y/d"])

    def test_musl_programs_with_threads_give_one_digest(self):
        (self.top / "threads.c").write_text(THREADS)
        loader = next(Path("/lib").glob("ld-musl-*"))
        layer = Layer().entry(f"usr/lib/{loader.name}", tarfile.REGTYPE,
                              content=loader.read_bytes())
        for name, flags in ("dynamic", []), ("static", ["-static"]):
            subprocess.run(["musl-gcc", "threads.c", "-o", name, *flags], cwd=self.top, check=True)
            layer.entry(name, tarfile.REGTYPE, content=(self.top / name).read_bytes())
        save_image(self.top / "a.tar", [layer])
        for name in "dynamic", "static":
            lines = self.output_of(f'[app]\nimage = "a.tar"\ncommand = "/{name}"')
            self.assertEqual(lines[3:], ["child 1"])
            runs = [json.loads(self.lockstep("run", ".", "--json")) for _ in range(10)]
            self.assertEqual(len({run["digest"] for run in runs}), 1)

    def test_an_oci_directory_and_a_compressed_archive_give_the_same_image(self):
        save_image(self.top / "a.tar", [busybox()], Cmd=["echo", "hello"])
        subprocess.run("skopeo copy -q docker-archive:a.tar oci:layout:v1 && gzip a.tar && "
                       "mv a.tar.gz 'odd: name.tgz'", shell=True, cwd=self.top, check=True)
        for source in "./layout", "oci:layout:v1", "odd: name.tgz":
            self.assertEqual(self.output_of(f'[app]\nimage = "{source}"'), ["hello"])
        self.assertEqual(len(list(self.top.glob(".cache/lockstep/images/*/root"))), 1)
        self.assertTrue((self.top / "odd: name.tgz").exists())

    def test_a_local_image_is_saved_once_by_the_command_of_its_engine(self):
        for engine, name in ("podman", "4711"), ("docker", "sha256:4712"):
            save_image(self.top / "a.tar", [busybox()], Cmd=["echo", engine])
            self.mock(engine, f"""[ $1 = image ] && exec echo {name}
                                  echo "$@" >>{engine}.calls; cat a.tar""")
            for _ in range(2):
                self.assertEqual(self.output_of('[app]\nimage = "shop"'), [engine])
            self.assertEqual((self.top / f"{engine}.calls").read_text(), f"save -- {name}\n")

    def test_an_engine_that_fails_or_writes_too_much_is_reported(self):
        self.variables["LOCKSTEP_MAX_IMAGE_MB"] = "1"
        for script, reason in (("echo engine is busy >&2; exit 1", "engine is busy"),
                               ("head -c 2M /dev/zero; exec sleep 9", "limit of 1 MiB")):
            self.mock("docker", f"[ $1 = image ] && exec echo 4711\n{script}")
            self.assertIn(reason, self.run_file('[app]\nimage = "shop"'))

    def test_a_logged_error_of_several_lines_is_reported_on_one_line(self):
        self.write("log", r'level=fatal msg="1 error occurred:\n\t* reading \"a\\n\"\n\n"')
        self.mock("skopeo", "cat log >&2; exit 1")
        self.assertIn(r'1 error occurred: * reading "a\n"',
                      self.run_file('[app]\nimage = "docker://localhost/shop"'))

    def test_the_unpacking_ends_when_lockstep_is_killed(self):
        save_image(self.top / "a.tar", [Layer()])
        self.write("lockstep.toml", '[app]\nimage = "a.tar"')
        os.mkfifo(self.top / "alive")
        self.mock("umoci", "exec sleep 20 >alive")
        process = self.start("run", ".")
        with open(self.top / "alive") as alive:
            process.kill()
            self.assertEqual(select.select([alive], [], [], 10)[0], [alive])

    def test_a_saved_run_says_that_its_image_has_changed(self):
        save_image(self.top / "a.tar", [busybox()], Cmd=["echo", "old"])
        self.output_of('[app]\nimage = "a.tar"')
        self.assertNotIn("another image", self.lockstep("run", "out/scenario.toml"))
        save_image(self.top / "a.tar", [busybox()], Cmd=["echo", "new"])
        self.assertIn("app runs another image", self.lockstep("run", "out/scenario.toml"))

    def test_an_archive_writes_nothing_outside_its_cache_entry(self):
        target = self.top / "target"
        target.mkdir()
        (target / "mine").write_text("mine")
        layer = busybox().entry("link", tarfile.SYMTYPE, link=str(target))
        layer.text("link/mine", "changed").text("../" * 20 + f"{target}/other", "")
        layer.entry("dev", tarfile.SYMTYPE, link=str(target))
        save_image(self.top / "a.tar", [layer, Layer(is_base=False).text("link/.wh.mine", "")],
                   Cmd=["sh", "-c", f"echo new >/link/new; echo new >{target}/mine; echo done"])
        self.assertEqual(self.output_of('[app]\nimage = "a.tar"')[-1], "done")
        self.assertEqual({file.name: file.read_text() for file in target.iterdir()},
                         {"mine": "mine"})

    def test_an_image_that_cannot_be_used_is_refused_with_the_reason(self):
        zeros = Layer().entry("zeros", tarfile.REGTYPE, content=bytes(200 << 20))
        save_image(self.top / "large.tar", [zeros], Cmd=["true"])
        subprocess.run("skopeo copy -q docker-archive:large.tar oci:packed && gzip -1k large.tar",
                       shell=True, cwd=self.top, check=True)
        save_image(self.top / "foreign.tar", [Layer()], architecture="s390x")
        save_image(self.top / "empty.tar", [Layer()])
        (self.top / "broken.tar").write_text("no archive")
        self.variables["LOCKSTEP_MAX_IMAGE_MB"] = "10"
        for source, reason in {"large.tar": "larger than the limit of 10 MiB",
                               "large.tar.gz": "larger than the limit of 10 MiB",
                               "./packed": "larger than the limit of 10 MiB",
                               "foreign.tar": "it is for linux/s390x",
                               "empty.tar": "needs a command",
                               "broken.tar": "cannot be used", "./absent": "not exist"}.items():
            self.assertIn(reason, self.run_file(f'[app]\nimage = "{source}"'))
        self.assertFalse((self.top / ".cache/lockstep/images/scratch").exists())

    def test_a_compose_file_gives_health_checks_mounts_and_shared_volumes(self):
        save_image(self.top / "a.tar", [busybox()])
        (self.top / "settings").write_text("from the host\n")
        (self.top / "compose.yaml").write_text("""
services:
  writer:
    image: ./a.tar
    command: sh -c 'sleep 1; echo changed >>/settings; echo shared >/out/file; sleep 100'
    volumes: [files:/out, ./settings:/settings]
    healthcheck: {test: [CMD, test, -s, /out/file]}
  reader:
    image: ./a.tar
    command: cat /in/file /etc/settings
    volumes: [files:/in, ./settings:/etc/settings]
    depends_on: {writer: {condition: service_healthy}}
volumes: {files: null}
""")
        self.assertEqual(self.output_of('compose = "compose.yaml"\n[nodes.reader]', "reader-1"),
                         ["shared", "from the host", "changed"])
        self.assertEqual((self.top / "settings").read_text(), "from the host\n")

    def test_an_image_that_is_not_built_is_never_pulled_and_its_command_is_printed(self):
        (self.top / "compose.yaml").write_text("services: {web: {build: .}}")
        self.variables["PATH"] = str(self.top / "bin")
        self.assertIn("build it: docker compose -f compose.yaml build web",
                      self.run_file('compose = "compose.yaml"'))


unittest.main()
