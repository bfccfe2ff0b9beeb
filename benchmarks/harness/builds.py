"""Finds the programs that are measured, and builds those of this repository."""
import functools, pathlib, re, shutil, subprocess

from . import BEFORE, OURS, REDIS, ROOT, Failure

LIBRARIES = ("protocol", "lua", "server", "extensions/*", "client", "async", "examples", "distribution/embedded")


def builds(options):
    """The folders of the builds of Mini-Redis, by name."""
    compares = options.before or options.before_settings
    return {OURS: options.build} | ({BEFORE: options.before or options.build} if compares else {})


def programs(options, without=()):
    """The command of each server, by name. `without` may name REDIS."""
    ours = {name: [launcher(build), *options.settings] for name, build in builds(options).items()}
    if options.before_settings:
        ours[BEFORE] += options.before_settings
    return ours if REDIS in without else ours | {REDIS: [redis_tool(options, "server")]}


@functools.cache
def launcher(build):
    """The bin/mini-redis of a build, with its jar and its start-up cache ready."""
    script = build / "bin/mini-redis"
    if not script.exists():
        raise Failure(f"{build} has no bin/mini-redis")
    subprocess.run([script, "--prepare"], check=True)
    return script


def redis_tool(options, name):
    """The program next to redis-server, such as redis-benchmark for "benchmark"."""
    server = pathlib.Path(shutil.which(options.redis) or options.redis).absolute()
    tool = server.with_name(server.name.replace("server", name))
    if not tool.exists():
        raise Failure(f"{tool.name} is missing: install Redis, or name its server with --redis")
    return tool


def valkey(options):
    """The command of the server of --valkey."""
    if not shutil.which(options.valkey):
        raise Failure("valkey-server is missing: install Valkey, or name its server with --valkey")
    return [options.valkey]


@functools.cache
def jdk_tool(name):
    """A program of the JDK that bin/mini-redis uses."""
    return pathlib.Path(subprocess.check_output([ROOT / "bin/java-home"], text=True).strip(), "bin", name)


@functools.cache
def benchmarks_jar():
    """The jar with the Java programs of the benchmarks. Its build also makes the embedded jar."""
    jar = ROOT / "benchmarks/target/benchmarks.jar"
    sources = (file for module in (*LIBRARIES, "benchmarks") for file in ROOT.glob(f"{module}/src/main/**/*.*"))
    if not jar.exists() or max(file.stat().st_mtime for file in sources) > jar.stat().st_mtime:
        subprocess.run([ROOT / "bin/build", "benchmarks,distribution/embedded"], check=True)
        jar.touch()
    return jar


@functools.cache
def peer_class_path(name):
    """The class path of the libraries that peers/NAME/pom.xml lists."""
    folder = ROOT / "benchmarks/peers" / name
    file = folder / "target/class-path"
    if not file.exists() or file.stat().st_mtime < max((pom / "pom.xml").stat().st_mtime for pom in (folder, ROOT)):
        subprocess.run(["mvn", "-B", "-q", "dependency:build-classpath", f"-Dmdep.outputFile={file}"], cwd=folder, check=True)
        file.touch()
    return file.read_text()


@functools.cache
def starter_class_path(build):
    """The class path of a Spring Boot application with the queue's starter of a build."""
    modules = "client", "frameworks/queue-spring-boot-starter"
    subprocess.run([build / "bin/build", modules[-1]], check=True)
    return ":".join([*(str(build / module / "target/classes") for module in modules), peer_class_path("shop")])


def library(title, artifact, class_path):
    """The title of a library with its version on a class path, which is text or a list: "Lettuce 7.9.0"."""
    return f"{title} " + re.search(rf"/{artifact}-(\d[\w.-]*?)(\.RELEASE)?\.jar", str(class_path))[1]


def embedded_jar(build):
    """The embedded jar of a clone, or the one in the folder of an installation."""
    for folder in build / "distribution/embedded/target", build:
        for jar in folder.glob("mini-redis-embedded*.jar"):
            if not jar.stem.endswith(("-sources", "-javadoc", "-tests")):
                return jar
    raise Failure(f"{build} has no mini-redis-embedded jar: run bin/build distribution/embedded there")


def java(main, *arguments, class_path=None):
    """The command for a class of io.miniredis.benchmarks, with the JVM's default settings."""
    class_path = ":".join(map(str, class_path or [benchmarks_jar()]))
    return [jdk_tool("java"), "--enable-native-access=ALL-UNNAMED", "-cp", class_path,
            f"io.miniredis.benchmarks.{main}", *map(str, arguments)]


def output(program):
    """Runs a program to its end, and returns the words of each line of its output."""
    result = subprocess.run(program, capture_output=True, text=True, check=False)
    if result.returncode:
        raise Failure(f"{program[0]} has failed:\n{result.stdout[-500:]}{result.stderr[-2000:]}")
    return [line.split() for line in result.stdout.splitlines()]
