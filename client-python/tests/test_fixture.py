import os
import random
import socket
import subprocess
import sys
import time
from datetime import UTC, datetime

import pytest
import redis

from mini_redis.testing import MiniRedis

ORDER = random.Random(int(os.environ.get("SEED", 1))).sample(range(200), 200)


@pytest.mark.sampled
@pytest.mark.parametrize("number", ORDER)
def test_each_test_finds_an_empty_server_with_real_time_and_no_faults(mini_redis, number):
    client = mini_redis.client()
    assert mini_redis.journal.entries() == []
    assert client.dbsize() == 0
    assert "test_clock" not in client.info("server")
    client.set("session", number, pxat=int(time.time() * 1000) + 3_600_000)
    assert client.get("session") == b"%d" % number

    if number % 2:
        mini_redis.clock.advance(3601 + number)
    else:
        mini_redis.clock.freeze()
        mini_redis.clock.set(datetime(2001, 1, 1, tzinfo=UTC))
    assert client.exists("session") == 1 - number % 2
    mini_redis.faults.on("GET" if number % 3 else "*").error("ERR broken")
    with pytest.raises(redis.ResponseError, match="broken"):
        client.get("session")


def test_a_queue_is_idle_unless_a_job_runs_or_could_run(mini_redis: MiniRedis) -> None:
    client = mini_redis.client()
    mini_redis.clock.freeze()
    client.execute_command("Q.PUT", "jobs", "x", "ID", "mail", "DELAY", 1000)
    mini_redis.await_idle("jobs")
    mini_redis.clock.advance(1)
    assert client.execute_command("Q.GET", "jobs", "NOWAIT")
    with pytest.raises(AssertionError, match="after 150 ms:\nqueue jobs has 1 running: job mail"):
        mini_redis.await_idle(timeout=0.15)
    client.execute_command("Q.DONE", "jobs", "mail")
    mini_redis.await_idle()


def test_an_outage_refuses_connections(mini_redis):
    with mini_redis.outage(), pytest.raises(ConnectionRefusedError):
        socket.create_connection((mini_redis.host, mini_redis.port))
    assert mini_redis.client().ping()


def test_an_outage_needs_no_with_block(mini_redis):
    outage = mini_redis.outage()
    with pytest.raises(ConnectionError), socket.socket() as connection:
        connection.connect((mini_redis.host, mini_redis.port))
        connection.recv(1)
    outage.close()
    assert mini_redis.client().ping()


def test_a_selection_without_an_effect_fails_the_check(mini_redis):
    mini_redis.faults.on("GET", times=1)
    with pytest.raises(AssertionError, match="'GET TIMES 1' set no fault"):
        mini_redis.faults.check()


def test_only_a_fault_that_never_fired_fails_the_check(mini_redis):
    with mini_redis.faults.on("GET").error("ERR broken") as fault:
        pytest.raises(redis.ResponseError, mini_redis.client().get, "cart")
    mini_redis.faults.on("DEL").error("ERR broken")
    mini_redis.faults.on("SET", optional=True).error("ERR broken")
    assert fault.hits == 1
    with pytest.raises(AssertionError, match="^The fault on 'DEL' never fired[^\n]*$"):
        mini_redis.faults.check()

    mini_redis.faults.on("GET").error("ERR broken")
    pytest.raises(redis.ResponseError, mini_redis.client().get, "cart")
    mini_redis.reset()
    mini_redis.faults.check()


def test_the_journal(mini_redis):
    mini_redis.client(client_name="shop").set("käse", 1)
    [entry] = mini_redis.journal.client("shop").entries("SET k*")
    assert (entry.command, entry.arguments, entry.reply) == ("SET", ["käse", "1"], "OK")
    mini_redis.journal.client("shop").key("kä*").assert_count(1, "*")
    mini_redis.journal.key("1").client("shop").assert_never("*")
    with pytest.raises(AssertionError, match="found no 'GET' after 'SET'.*\n  \\[shop\\] SET"):
        mini_redis.journal.assert_order("SET", "GET")


def test_a_client_name_that_never_connected_causes_a_warning(mini_redis, recwarn):
    mini_redis.client(client_name="shop").set("cart", 1)
    mini_redis.journal.client("shop").assert_never("DEL")
    assert not [each for each in recwarn if "No client" in str(each.message)]
    with pytest.warns(UserWarning, match="No client has had the name 'shpo'.*shop"):
        mini_redis.journal.client("shpo").assert_never("SET")
    with pytest.warns(UserWarning, match="No client has had the name 'shpo'"):
        assert mini_redis.journal.client("shpo").entries() == []


def test_a_server_that_a_test_has_shut_down_is_replaced(mini_redis):
    mini_redis.client().execute_command("Q.PUT", "jobs", "1")
    with socket.create_connection((mini_redis.host, mini_redis.port)) as connection:
        connection.sendall(b"SHUTDOWN NOSAVE\r\n")
        assert connection.recv(1) == b""
    mini_redis._process.wait()
    mini_redis.reset()
    assert mini_redis.client().dbsize() == 0


@pytest.mark.parametrize("variable", [None, "/no/such/program"])
def test_a_missing_program_says_how_to_install_it(monkeypatch, variable):
    monkeypatch.setenv("PATH", "")
    monkeypatch.setenv("MINI_REDIS_EXECUTABLE", variable or "")
    with pytest.raises(FileNotFoundError, match=f"{variable or 'PATH'}.*python.md"):
        MiniRedis()


def test_a_project_gets_its_settings_its_baseline_and_reports(tmp_path):
    (tmp_path / "pytest.ini").write_text("[pytest]\nmini_redis_args = --requirepass secret\n")
    (tmp_path / "test_project.py").write_text("""
import pytest

@pytest.fixture(scope="module", autouse=True)
def seed(mini_redis_server):
    mini_redis_server.client().set("seed", 1)

def test_baseline(mini_redis):
    assert ":secret@" in mini_redis.url
    mini_redis.client().set("other", 1)
    mini_redis.set_baseline()  # ends with the test

def test_idle_fault(mini_redis):
    assert mini_redis.client().keys() == [b"seed"]
    mini_redis.faults.on("SETEX").error("ERR never")

def test_failure(mini_redis):
    mini_redis.faults.on("GETEX").error("ERR never")
    assert mini_redis.client().get("cart")
""")
    run = subprocess.run(
        [sys.executable, "-m", "pytest"], cwd=tmp_path, capture_output=True, text=True
    )
    assert "1 failed, 2 passed, 1 error" in run.stdout
    assert "The fault on 'SETEX" in run.stdout
    assert "GET cart -> (nil)" in run.stdout
