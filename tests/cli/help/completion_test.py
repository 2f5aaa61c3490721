#!/usr/bin/env python3
"""completion_test.py LOCKSTEP SHELL: presses Tab in a real shell, and checks the result."""
import os
import pty
import sys
import tempfile
from pathlib import Path

SHELLS = {
    "bash": ("bash --norc", "source <(lockstep completion bash)"),
    "zsh": ("zsh -f", "bindkey -e; autoload compinit; compinit -u -D; "
                      "source <(lockstep completion zsh)"),
    "zsh-installed": ("zsh -f", "bindkey -e; lockstep completion zsh >_lockstep; "
                                "fpath=($PWD $fpath); autoload compinit; compinit -u -D"),
    "fish": ("fish --no-config", "lockstep completion fish | source; "
                                 "set fish_autosuggestion_enabled 0"),
}

# The keys that are typed after "lockstep ", and the last word of the resulting line.
CASES = {
    "swe\t": "sweep",
    "run --swa\t": "--swarm",
    "run redlock --faults packet\t": "packet-loss",
    "run redlock --faults=pause,packet\t": "--faults=pause,packet-loss",
    "--color never sweep -r fence-a\t": "fence-all",
    "run redlock --workload inv\t": "inventory",
    "run --seed 1 gcs\t": "gcs-lock",
    "run write-after-pause-f\t": "write-after-pause-fixed",
    "run redlock --set appendfsync=al\t": "appendfsync=always",
    "matrix --faults long\t": "long-work",
    "lesson the-he\t": "the-herd",
    "libraries larav\t": "laravel",
    "list fau\t": "faults",
    "list workloads inv\t": "inventory",
    "list logs Akka\t": "Akka Cluster Singleton",
    "help exit\t": "exit-codes",
    "check yest\tap\t": "yesterday/app 1.log",
    "test --junit=yest\tap\t": "--junit=yesterday/app 1.log",
    "run redlock --faults yest\t": "yest",
}


def enter(terminal: int, keys: str) -> None:
    """Types a line and waits until it has run."""
    os.write(terminal, f"{keys}; printf 'fini%s\\n' shed\n".encode())
    seen = b""
    while b"finished" not in seen:
        seen += os.read(terminal, 4096)


def main() -> int:
    program = Path(sys.argv[1]).resolve()
    command, setup = SHELLS[sys.argv[2]]
    failures = 0
    with tempfile.TemporaryDirectory() as home:
        os.chdir(home)
        Path("yesterday").mkdir()
        Path("yesterday/app 1.log").touch()
        path = f"{program.parent}:{os.environ['PATH']}"
        child, terminal = pty.fork()
        if child == 0:
            words = command.split()
            os.execvpe(words[0], words, {"HOME": home, "TERM": "dumb", "PATH": path})
        enter(terminal, setup)
        for keys, expected in CASES.items():
            # Ctrl-A and Ctrl-E move to the start and the end of the line.
            enter(terminal, f"lockstep {keys}\x01printf '%s\\n' \x05 >words")
            actual = Path("words").read_text().splitlines()[-1]
            if actual != expected:
                print(f"{keys!r} gave {actual!r}, not {expected!r}")
                failures += 1
        os.close(terminal)
        os.waitpid(child, 0)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
