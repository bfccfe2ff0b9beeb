"""A project whose application reads its address on import, as Django does, beside a decoy."""

import os
import subprocess
import sys

import pytest

CONFTEST = """
import os, pytest, redis
CACHE = redis.Redis.from_url(os.environ["REDIS_URL"])

@pytest.fixture(autouse=True)
def cache(mini_redis, monkeypatch):
    monkeypatch.setenv("REDIS_URL", mini_redis.url)  # too late
    return CACHE
"""


@pytest.mark.sampled
@pytest.mark.parametrize(
    ("setting", "arguments", "fails", "reaches_decoy"),
    [
        ("", ["tests"], True, True),
        ("", ["tests/test_one.py"], False, True),
        ("", ["-k", "test_one"], False, True),
        ("python_files = test_*.py skipped.py", [], False, True),
        ("mini_redis_env = REDIS_URL={url}/1", [], False, False),
    ],
)
def test_only_a_whole_run_fails(mini_redis, tmp_path, setting, arguments, fails, reaches_decoy):
    (tmp_path / "pytest.ini").write_text(f"[pytest]\n{setting}\n")
    (tmp_path / "conftest.py").write_text(CONFTEST)
    (tmp_path / "tests").mkdir()
    for name in ("test_one.py", "test_other.py"):
        (tmp_path / "tests" / name).write_text("def test(cache): cache.set('k', 'v')")
    (tmp_path / "skipped.py").write_text("import pytest\ndef test(): pytest.skip()")

    run = subprocess.run(
        [sys.executable, "-m", "pytest", *arguments],
        cwd=tmp_path,
        env={**os.environ, "REDIS_URL": mini_redis.url},
        capture_output=True,
        text=True,
    )

    assert run.returncode == fails, run.stdout + run.stderr
    assert ("No client has ever connected" in run.stdout) == fails
    assert ("Mini-Redis warning" in run.stdout) == (reaches_decoy and not fails)
    assert ("2 passed, 1 error" in run.stdout) == fails
    assert mini_redis.client().exists("k") == reaches_decoy
