"""The class paths of programs that embed a server: the measuring program, and the jars that a user would have."""
import functools, pathlib, subprocess, zipfile

from . import ROOT, Failure
from .builds import benchmarks_jar, builds, embedded_jar, library

JEDIS_MOCK = ROOT / "benchmarks/peers/jedis-mock"


def embedded_class_paths(options):
    """The class path of each build of Mini-Redis, by name. SLF4J is the embedded jar's only dependency."""
    if options.settings or options.before_settings:
        raise Failure("an embedded server is measured with its defaults: leave out --settings and --before-settings")
    slf4j = next(jar for jar in jedis_mock_class_path() if jar.name.startswith("slf4j-api"))
    return {name: [probe(), embedded_jar(build), slf4j] for name, build in builds(options).items()}


@functools.cache
def jedis_mock_class_path():
    file = JEDIS_MOCK / "target/class-path"
    poms = JEDIS_MOCK / "pom.xml", ROOT / "pom.xml"
    if not file.exists() or file.stat().st_mtime < max(pom.stat().st_mtime for pom in poms):
        subprocess.run(["mvn", "-B", "-q", "dependency:build-classpath", "-DincludeScope=runtime",
                        f"-Dmdep.outputFile={file}"], cwd=JEDIS_MOCK, check=True)
        file.touch()
    return [probe(), *map(pathlib.Path, file.read_text().strip().split(":"))]


def jedis_mock_version():
    return library("jedis-mock", "jedis-mock", jedis_mock_class_path())


@functools.cache
def probe():
    """A jar with only the measuring programs."""
    path = benchmarks_jar().with_name("embedded-probe.jar")
    with zipfile.ZipFile(benchmarks_jar()) as source, zipfile.ZipFile(path, "w") as jar:
        for name in source.namelist():
            if name.startswith("io/miniredis/benchmarks/Embedded"):
                jar.writestr(name, source.read(name))
    return path
