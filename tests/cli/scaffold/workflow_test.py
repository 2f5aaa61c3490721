#!/usr/bin/python3 -B
"""workflow_test.py LOCKSTEP: a generated job runs its own draft, with mocks of the installers."""

import re
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "programs/images"))
from image_builder import busybox, save_image  # noqa: E402
from project_case import LOCKSTEP, ProjectCase  # noqa: E402

FILES = {"github": ".github/workflows/lockstep.yml", "gitlab": ".gitlab-ci.yml"}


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
        commands = re.findall(r"- run: (.*)", text) or re.findall(
            r"^    - (.*)", text.partition("before_script:")[2], re.MULTILINE)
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


unittest.main()
