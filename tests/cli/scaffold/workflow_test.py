#!/usr/bin/python3 -B
"""workflow_test.py LOCKSTEP: runs the shell commands of the generated workflows and of the
Kubernetes Job, with mocks of the installers."""

import importlib.util
import os
import py_compile
import re
import shutil
import subprocess
import sys
import textwrap
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "programs/images"))
from image_builder import busybox, save_image  # noqa: E402
from project_case import LOCKSTEP, ProjectCase  # noqa: E402

FILES = {"github": ".github/workflows/lockstep.yml", "gitlab": ".gitlab-ci.yml"}
ROOT = Path(__file__).resolve().parents[3]


def commands_in(text):
    """The scripts of GitHub's steps, or of GitLab's lists, in order."""
    text = re.sub(r"^  services:\n.*\n", "", text, flags=re.MULTILINE)
    start = r" *(?:- )?run: " if "runs-on:" in text else "    - "
    found = re.findall(rf"^{start}(?:\|\n(( +).*\n(?:\2.*\n)*)|(.*))", text, re.MULTILINE)
    return [textwrap.dedent(block) or line for block, _, line in found]


def command_with(words, text):
    [command] = [command for command in commands_in(text) if words in command]
    return command


class Workflow(ProjectCase):
    def setUp(self):
        super().setUp()
        self.write("compose.dev.yaml", "services: {web: {build: ./my api, command: serve}}")
        self.write("my api/requirements.txt", "")
        self.mock("sudo", '"$@"')
        for tool in "apt-get", "curl", "tar", "tee":
            self.mock(tool, f'echo "$@" >>~/{tool}.calls')
        self.mock("lockstep", f"'{LOCKSTEP}' test --dry-run -o out; cat out/node.web-1.log")

    def draft(self, system):
        (self.top / "lockstep.toml").unlink(missing_ok=True)
        self.lockstep("init", "compose.dev.yaml", "--ci", system)
        return (self.top / FILES[system]).read_text()

    def run_job(self, text):
        commands = commands_in(text.partition("# The shards and the cache")[0]) + ["lockstep test"]
        return subprocess.run(["bash", "-ec", "\n".join(["rm -rf out *.calls", *commands])],
                              cwd=self.top, env=self.variables, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT).stdout

    def test_a_program_without_its_image_gets_the_dependencies_of_its_build_context(self):
        self.mock("packaged", "echo served on the host")
        self.mock("pip", '[ -e "${@: -1}" ] && cp ~/bin/packaged ~/bin/serve')
        for system in FILES:
            self.assertIn("served on the host", self.run_job(self.draft(system)))
            (self.top / "bin/serve").unlink()

    def test_an_image_is_built_from_the_chosen_file_after_docker_is_installed(self):
        save_image(self.top / "a.tar", [busybox().text("usr/bin/serve", "#!/bin/sh\necho built")])
        for system, needed in ("github", "skopeo umoci"), ("gitlab", "docker-compose-plugin"):
            self.mock("docker", "echo 4711")
            job = self.draft(system)
            self.mock("docker", f"""grep -q '{needed}' apt-get.calls && case "$*" in
                "compose -f compose.dev.yaml build web") touch build.calls;;
                image*) [ -e build.calls ] && echo 4711;;
                save*) cat a.tar;;
                esac""")
            self.assertRegex(self.run_job(job), r" built\n\Z")
            self.assertEqual("-dind" in job, system == "gitlab")

    def test_the_images_of_an_existing_file_are_built_with_the_override_file(self):
        (self.top / "compose.dev.yaml").rename(self.top / "compose.yaml")
        self.write("compose.override.yaml", "")
        self.write("lockstep.toml", 'compose = "compose.yaml"')
        self.lockstep("init")
        self.assertIn("docker compose -f compose.yaml -f compose.override.yaml build web",
                      (self.top / FILES["github"]).read_text())


class ScriptCase(ProjectCase):
    """`lockstep test` tests a built-in lock, so that a shard takes little time."""

    def setUp(self):
        super().setUp()
        self.mock("sudo", '"$@"')
        self.choose("redis-setpx-lease --resource same-store")

    def choose(self, target):
        self.mock("lockstep", f"""[ "$1" = test ] && set -- "$@" {target} --quick --faults pause
            exec '{LOCKSTEP}' "$@" """)

    def workflow(self, system):
        self.lockstep("init", "redlock", "--ci", system)
        (self.top / "lockstep.toml").unlink()
        return (self.top / FILES[system]).read_text()

    def shell(self, script, **variables):
        checkout = self.top / "checkout"
        checkout.mkdir(exist_ok=True)
        places = {"GITHUB_WORKSPACE": str(checkout), "CI_PROJECT_DIR": str(checkout),
                  "RUNNER_TEMP": str(checkout)}
        return subprocess.run(["bash", "-ec", script], cwd=checkout, capture_output=True,
                              env=self.variables | places | variables).returncode


class Shards(ScriptCase):
    def setUp(self):
        super().setUp()
        self.texts = {system: self.workflow(system) for system in FILES}
        self.shell("mkdir -p ~/.cache/lockstep/prepared; touch ~/lockstep-start")

    def shard(self, text, index, count):
        return self.shell(command_with("lockstep test", text), OUT=f"lockstep-shards/{index}",
                          SHARD=f"{index}/{count}", CI_NODE_INDEX=str(index),
                          CI_NODE_TOTAL=str(count))

    def expect_merged(self, code, indexes, count):
        for system, text in self.texts.items():
            with self.subTest(system):
                shutil.rmtree(self.top / "checkout")
                for index in indexes:
                    self.assertEqual(self.shard(text, index, count), 0)
                merge = command_with("lockstep merge", text)
                self.assertEqual(self.shell(merge, SHARDS="success"), code)

    def test_the_merged_result_passes_if_all_shards_pass(self):
        self.expect_merged(0, [1], 1)
        self.expect_merged(0, [1, 2], 2)

    def test_a_finding_fails_the_merge_and_not_its_shard(self):
        self.choose("redis-setpx-del")
        self.expect_merged(1, [1], 1)
        self.expect_merged(1, [1, 2], 2)

    def test_a_missing_shard_does_not_pass(self):
        self.expect_merged(2, [1], 2)
        self.expect_merged(65, [], 2)

    def test_a_crash_fails_its_shard(self):
        self.mock("lockstep", "exit 70")
        for text in self.texts.values():
            self.assertNotEqual(self.shard(text, 1, 2), 0)

    def test_github_merges_after_a_failed_shard_and_then_does_not_pass(self):
        text = self.texts["github"]
        self.assertIn("fail-fast: false", text)
        self.assertIn("    needs: shard\n    if: always()\n", text)
        self.shard(text, 1, 1)
        self.assertEqual(self.shell(command_with("lockstep merge", text), SHARDS="failure"), 1)

    def test_the_merge_saves_the_findings(self):
        self.choose("redis-setpx-del --findings lockstep-findings")
        for system, text in self.texts.items():
            with self.subTest(system):
                shutil.rmtree(self.top / "checkout")
                self.shard(text, 1, 1)
                self.assertEqual(self.shell("test -e lockstep-findings"), 1)
                self.shell(command_with("lockstep merge", text), SHARDS="success")
                self.assertEqual(self.shell("ls lockstep-findings/*/finding.json"), 0)

    def test_githubs_artifact_has_the_findings_in_the_directory_of_the_application(self):
        self.write("checkout/apps/[a] shop/lockstep-findings/stuck-lock/finding.json", "")
        self.write("checkout/apps/[a] shop/lockstep-report/index.html", "")
        text = self.texts["github"]
        self.shell("cd apps/*\n" + command_with("cp -R", text), APPLICATION="apps/[a] shop")
        self.assertTrue(text.endswith("path: ${{ runner.temp }}/lockstep-artifact\n"))
        artifact = self.top / "checkout/lockstep-artifact"
        self.assertEqual({str(file.relative_to(artifact)) for file in artifact.rglob("*.*")},
                         {"apps/[a] shop/lockstep-findings/stuck-lock/finding.json",
                          "lockstep-report/index.html"})


class Cache(ScriptCase):
    def use_entry_and_fail(self):
        self.shell("""cd ~; mkdir -p .cache/lockstep/prepared/key/{used,unused}
            touch -d '2 days ago' .cache/lockstep/prepared/key/*
            touch -d yesterday lockstep-start""")
        self.mock("lockstep", "touch ~/.cache/lockstep/prepared/key/used; exit 1")
        return self.top / ".cache/lockstep/prepared/key"

    def test_github_saves_only_new_data_that_the_test_used(self):
        text = self.workflow("github")
        entries = self.use_entry_and_fail()
        step = "lockstep || true\n" + command_with("GITHUB_OUTPUT", text)
        self.shell(step, GITHUB_OUTPUT=f"{self.top}/hit")
        self.assertEqual(os.listdir(entries), ["used"])
        (entries / "inputs").touch()
        self.shell(step, GITHUB_OUTPUT=f"{self.top}/miss")
        self.assertEqual((self.top / "hit").read_text(), "new=\n")
        self.assertEqual((self.top / "miss").read_text(), "new=./key/inputs\n")
        self.assertIn("actions/cache/save@v5\n        if: always() &&", text)

    def test_gitlab_restores_owners_and_modes_after_a_finding(self):
        text = self.workflow("gitlab")
        entries = self.use_entry_and_fail()
        owner = os.getuid() or 65534
        os.chown(entries / "used", owner, -1)
        (entries / "used").chmod(0o700)
        self.shell(command_with("lockstep test", text), CI_NODE_TOTAL="1")
        shutil.rmtree(entries)
        self.shell(command_with("tar -xf", text))
        self.assertEqual(os.listdir(entries), ["used"])
        status = (entries / "used").stat()
        self.assertEqual((status.st_uid, status.st_mode & 0o777), (owner, 0o700))

    def test_gitlab_gives_only_another_branch_the_races_of_the_default_one(self):
        text = self.workflow("gitlab")
        self.use_entry_and_fail()
        self.mock("lockstep", """cd ~/.cache/lockstep; echo "${@: -1}" $(ls races) >>~/calls
            mkdir -p races; touch races/held""")
        job = ["rm -rf ~/.cache/lockstep/races", command_with("incremental=", text),
               command_with("lockstep test", text)]
        for branch in "main", "topic", "main":
            self.shell("\n".join(job), CI_COMMIT_REF_NAME=branch, CI_DEFAULT_BRANCH="main",
                       CI_NODE_TOTAL="1")
        self.assertEqual((self.top / "calls").read_text(), "1/1\n--incremental held\n1/1\n")

    def test_the_action_saves_its_build_before_the_test(self):
        steps = re.findall(r"uses: actions/(cache.*)@|action.sh\" (build|test)",
                           (ROOT / "action.yml").read_text())
        self.assertEqual(["".join(step) for step in steps],
                         ["cache/restore", "build", "cache/save", "test"])


class FileTimes(ScriptCase):
    def times_on_new_runner(self, system, library="x = 1"):
        """The directory `usr` replaces /usr, which a test must not change."""
        script = command_with("<<'END'", self.workflow(system))
        self.assertEqual(script.count(" /usr "), 1)
        self.shell("rm -rf ~/usr ~/checkout/*; touch -d yesterday ~/lockstep-start")
        os.utime(self.write("usr/of_the_image", ""), (5, 5))
        py_compile.compile(self.write("usr/lib/library.py", library))
        self.write("checkout/src/App.class", "")
        self.write("checkout/cert.pem", "")
        self.assertEqual(self.shell(script.replace(" /usr ", " ~/usr ")), 0)
        return {str(path.relative_to(self.top)): path.stat().st_mtime_ns
                for top in ("usr", "checkout") for path in (self.top / top).rglob("*")}

    def test_two_runners_get_the_same_times_except_for_certificates(self):
        first, second = map(self.times_on_new_runner, FILES)
        self.assertEqual([path for path in first if first[path] != second[path]],
                         ["checkout/cert.pem"])
        self.assertEqual(first["usr/of_the_image"], 5 * 10**9)

    def test_a_changed_library_of_the_same_size_gets_another_time(self):
        first = self.times_on_new_runner("github")
        second = self.times_on_new_runner("github", "x = 2")
        for path in "usr/lib/library.py", importlib.util.cache_from_source("usr/lib/library.py"):
            self.assertNotEqual(first[path], second[path])

    def test_bytecode_stays_valid(self):
        times = self.times_on_new_runner("github")
        bytecode = self.top / importlib.util.cache_from_source("usr/lib/library.py")
        self.assertEqual(int.from_bytes(bytecode.read_bytes()[8:12], "little"),
                         times["usr/lib/library.py"] // 10**9)


class Kubernetes(ScriptCase):
    def pod(self, index, job="first", wait="0"):
        text = (ROOT / "examples/kubernetes/job.yaml").read_text()
        script = textwrap.dedent(text.partition("- |\n")[2]).replace("/results", f"{self.top}/all")
        return self.shell(script, JOB_COMPLETION_INDEX=str(index), JOB_UID=job, SHARDS="2",
                          WAIT_SECONDS=wait)

    def test_index_zero_waits_for_the_shards_and_passes_with_them(self):
        with ThreadPoolExecutor() as pool:
            merge = pool.submit(self.pod, 0, wait="300")
            self.assertEqual([self.pod(1), self.pod(2), merge.result()], [0, 0, 0])

    def test_a_finding_fails_only_the_merge(self):
        self.choose("redis-setpx-del")
        self.assertEqual([self.pod(1), self.pod(2), self.pod(0)], [0, 0, 1])

    def test_a_shard_of_an_earlier_job_does_not_replace_a_missing_one(self):
        self.assertEqual([self.pod(1, "earlier"), self.pod(2), self.pod(0)], [0, 0, 2])


unittest.main()
