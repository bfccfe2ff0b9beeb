"""The Mini-Redis server with its own Java runtime."""

import os
import platform
import re
import subprocess
import sys
from pathlib import Path

__all__ = ["command", "main"]

_HOME = Path(__file__).parent / "server"


def command(*arguments: str) -> list[str]:
    """The command line that runs the server with the arguments of `mini-redis`.

    Raises FileNotFoundError on a platform for which there is no wheel with the server.
    """
    if not _HOME.is_dir():
        raise FileNotFoundError(
            f"mini-redis-server has no server for {platform.platform()}. It supports Linux with"
            " glibc (not Alpine) on x86-64 and ARM64, macOS on ARM64, and Windows on x86-64."
            " Elsewhere, install Java 25 and the archive without a runtime, and set"
            " MINI_REDIS_EXECUTABLE to its bin/mini-redis."
        )
    if os.name != "nt":
        return [str(_HOME / "bin/mini-redis"), *arguments]
    # Through mini-redis.cmd, the server would outlive the termination of its process.
    own = os.environ.get("MINI_REDIS_JAVA_OPTS", "")
    collectors = set(re.findall(r"-XX:\+Use(\w+)GC\b", own))
    file = "windows.options" if collectors <= {"G1", "Serial"} else "windows-own-gc.options"
    flags = [f"-XX:VMOptionsFile={_HOME / 'bin' / file}"]
    if arguments[:1] == ("test-server",):
        flags.append("-XX:TieredStopAtLevel=1")
    if not collectors:
        flags.append("-XX:+UseSerialGC" if arguments[:1] == ("test-server",) else "-XX:+UseG1GC")
    if "-XX:+UseSerialGC" in flags or "Serial" in collectors:
        flags.append("-XX:MaxNewSize=16m")
    flags += own.split()
    java, jar = _HOME / "runtime/bin/java.exe", _HOME / "mini-redis.jar"
    return [str(java), *flags, "-jar", str(jar), *arguments]


def main() -> None:
    """The program `mini-redis`."""
    try:
        line = command(*sys.argv[1:])
    except FileNotFoundError as error:
        sys.exit(str(error))
    if os.name == "nt":
        for name in ("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"):  # for other JVMs
            os.environ.pop(name, None)
        sys.exit(subprocess.call(line))
    os.execv(line[0], line)
