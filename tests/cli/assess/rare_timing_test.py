#!/usr/bin/python3 -B
"""rare_timing_test.py LOCKSTEP LANGUAGE: a saved finding that needs one random number in a
thousand, and one moment to within 50 microseconds, still fails on other machines. Each has another
directory, PATH, user and file times, and starts the program through a wrapper script.
Exits with 77 if the language is not installed."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

LOCKSTEP = os.path.abspath(sys.argv.pop(1))
LANGUAGE = sys.argv.pop(1)

# Each worker reports when it is refused. At the unlucky moment, it deletes the lock.
PYTHON = r"""
import random, socket, time
redis = socket.create_connection(("redis", 6379)).makefile("rwb", buffering=0)
def call(command):
    redis.write(command.encode() + b"\r\n")
    return redis.readline().startswith(b"+OK")
ticket = random.randrange(1000)
unlucky, moment = map(int, open("unlucky").read().split())
while True:
    while not call("SET job 1 NX PX 10000"):
        now = time.monotonic_ns() // 1000
        print("refused", ticket, now, flush=True)
        if ticket == unlucky and abs(now - moment) <= 50:
            call("DEL job")
        time.sleep(0.3)
    print('{"holds": "job"}', flush=True)
    time.sleep(1)
    print('{"releases": "job"}', flush=True)
    call("DEL job")
    time.sleep(1)
"""

NODE = r"""
const redis = require("node:net").connect(6379, "redis");
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
const call = (command) => new Promise((done) => {
  redis.once("data", (reply) => done(reply.toString().startsWith("+OK")));
  redis.write(command + "\r\n");
});
const ticket = Math.floor(Math.random() * 1000);
const [unlucky, moment] = require("node:fs").readFileSync("unlucky", "utf8").split(" ").map(Number);
(async () => {
  for (;;) {
    while (!(await call("SET job 1 NX PX 10000"))) {
      const now = Number(process.hrtime.bigint() / 1000n);
      console.log(`refused ${ticket} ${now}`);
      if (ticket === unlucky && Math.abs(now - moment) <= 50) await call("DEL job");
      await sleep(300);
    }
    console.log('{"holds": "job"}');
    await sleep(1000);
    console.log('{"releases": "job"}');
    await call("DEL job");
    await sleep(1000);
  }
})();
"""

GO = r"""
package main

import ("bufio"; "fmt"; "math/rand"; "net"; "os"; "time")

func main() {
    redis, _ := net.Dial("tcp", "redis:6379")
    replies := bufio.NewReader(redis)
    call := func(command string) bool {
        fmt.Fprintf(redis, "%s\r\n", command)
        reply, _ := replies.ReadString('\n')
        return reply == "+OK\r\n"
    }
    ticket := rand.Int63n(1000)
    var unlucky, moment int64
    text, _ := os.ReadFile("unlucky")
    fmt.Sscanf(string(text), "%d %d", &unlucky, &moment)
    for {
        for !call("SET job 1 NX PX 10000") {
            now := time.Now().UnixMicro()
            fmt.Println("refused", ticket, now)
            if ticket == unlucky && now-moment <= 50 && moment-now <= 50 {
                call("DEL job")
            }
            time.Sleep(300 * time.Millisecond)
        }
        fmt.Println(`{"holds": "job"}`)
        time.Sleep(time.Second)
        fmt.Println(`{"releases": "job"}`)
        call("DEL job")
        time.Sleep(time.Second)
    }
}
"""

JAVA = r"""
import java.io.*;
import java.net.Socket;

public class Job {
  static Socket redis;
  static BufferedReader replies;

  static boolean call(String command) throws IOException {
    redis.getOutputStream().write((command + "\r\n").getBytes());
    return replies.readLine().equals("+OK");
  }

  public static void main(String[] arguments) throws Exception {
    redis = new Socket("redis", 6379);
    replies = new BufferedReader(new InputStreamReader(redis.getInputStream()));
    int ticket = new java.security.SecureRandom().nextInt(1000);
    String[] unlucky = new BufferedReader(new FileReader("unlucky")).readLine().split(" ");
    long number = Long.parseLong(unlucky[0]), moment = Long.parseLong(unlucky[1]);
    while (true) {
      while (!call("SET job 1 NX PX 10000")) {
        long now = System.nanoTime() / 1000;
        System.out.println("refused " + ticket + " " + now);
        if (ticket == number && Math.abs(now - moment) <= 50) call("DEL job");
        Thread.sleep(300);
      }
      System.out.println("{\"holds\": \"job\"}");
      Thread.sleep(1000);
      System.out.println("{\"releases\": \"job\"}");
      call("DEL job");
      Thread.sleep(1000);
    }
  }
}
"""

# The source file, its text, the command that builds it, and the one that runs it.
WORKERS = {
    "Python": ("job.py", PYTHON, "", "python3 job.py"),
    "Node": ("job.js", NODE, "", "node job.js"),
    "Go": ("job.go", GO, "CGO_ENABLED=0 go build job.go", "env ./job"),
    "Java": ("Job.java", JAVA,
             "javac -XDstringConcat=inline Job.java && jar cfe job.jar Job Job.class",
             "java -jar job.jar"),
}
TOOLS = {"Python": "python3", "Node": "node", "Go": "go", "Java": "javac"}

# Like a shim of pyenv or asdf, it runs helpers before it starts the real program.
WRAPPER = """#!/bin/bash
here=$(cd "$(dirname "$0")" && pwd)
export MANAGER_ROOT=$here MANAGER_VERSION=$(echo system:other | cut -d: -f1)
exec {program} "$@"
"""

CHECKOUTS = ["home/shop", "home/runner/work/shop/shop", "home/builds/a longer/path of/the shop"]


class RareTiming(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        self.top.chmod(0o755)
        self.lockstep = shutil.copy(LOCKSTEP, self.top)
        self.path = "/usr/bin:/bin:" + os.path.dirname(shutil.which(TOOLS[LANGUAGE]))
        self.first = self.top / "a"
        self.first.mkdir()

    def run_in(self, directory, *arguments, path=None, user=None):
        variables = {"PATH": path or self.path, "HOME": str(directory.parent)}
        return subprocess.run([self.lockstep, *arguments], cwd=directory, env=variables, text=True,
                              user=user, group=user, capture_output=True).stdout

    def save_finding(self, command, seed):
        """A long search would find the unlucky moment. This takes it from a run instead."""
        (self.first / "unlucky").write_text(f"{1000:04} {0:020}")
        self.run_in(self.first, "run", command, "-d", "2s", "--clients", "2", "--seed", str(seed),
                    "-o", "../run")
        logs = "".join(log.read_text() for log in sorted(self.top.glob("run/node.client-*.log")))
        ticket, moment = re.search(r"refused (\d+) (\d+)", logs).groups()
        (self.first / "unlucky").write_text(f"{ticket:0>4} {moment:0>20}")
        printed = self.run_in(self.first, "test", "../run/scenario.toml", "--quick", "-j1",
                              "--findings", "lockstep-findings")
        self.assertTrue((self.first / "lockstep-findings").exists(), printed)

    def path_with_wrapper(self, program):
        wrapper = self.top / "shims" / program
        wrapper.parent.mkdir()
        wrapper.write_text(WRAPPER.format(program=shutil.which(program, path=self.path)))
        wrapper.chmod(0o755)
        return f"/opt/none/bin:{wrapper.parent}:/usr/local/sbin:/usr/sbin:{self.path}"

    def result_in(self, checkout, path):
        shutil.copytree(self.first, checkout)
        for file in checkout.rglob("*"):
            os.utime(file, (time.time() - 86_400 * 400,) * 2)
        user = 65534 if os.getuid() == 0 else None  # Only root can become another user.
        if user:
            subprocess.run(["chown", "-R", f"{user}:{user}", self.top / "home"], check=True)
        return json.loads(self.run_in(checkout, "test", "lockstep-findings", "-j1", "--json",
                                      path=path, user=user))

    def test_a_finding_of_seed_1_fails_on_other_machines(self):
        self.check_other_machines(1)

    def test_a_finding_of_seed_2_fails_on_other_machines(self):
        self.check_other_machines(2)

    def test_a_finding_of_seed_3_fails_on_other_machines(self):
        self.check_other_machines(3)

    def check_other_machines(self, seed):
        file, text, build, command = WORKERS[LANGUAGE]
        (self.first / file).write_text(text)
        subprocess.run(build, shell=True, cwd=self.first, check=True)
        self.save_finding(command, seed)
        path = self.path_with_wrapper(command.split()[0])
        for checkout in CHECKOUTS:
            with self.subTest(checkout):
                result = self.result_in(self.top / checkout, path)
                print(f"{LANGUAGE}, seed {seed}, {checkout}: {result['status']},",
                      f"{result['runs']} runs")
                self.assertEqual(result["status"], "bug", result["summary"])
                self.assertEqual([one["result"] for one in result["saved_findings"]], ["fails"])


if shutil.which(TOOLS[LANGUAGE]) is None:
    sys.exit(77)
unittest.main()
