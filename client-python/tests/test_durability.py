"""The client warns once about a server whose settings would lose jobs in a crash."""

import asyncio

import pytest

from mini_redis import Producer, Queue, _durability
from mini_redis.testing import MiniRedis


@pytest.fixture(autouse=True)
def new_process(monkeypatch):
    monkeypatch.setattr(_durability, "_asked", {})


@pytest.fixture(scope="module")
def with_files(tmp_path_factory):
    directory = str(tmp_path_factory.mktemp("data"))
    with MiniRedis("--dir", directory, "--appendonly", "no", "--save", "3600 1") as server:
        yield server


def by_producer(url):
    with Producer("jobs", url=url) as producer:
        assert producer.put("mail")


def by_queue(url):
    async def main():
        assert await Queue("jobs", url=url).put("mail")

    asyncio.run(main())


def in_the_background(url):
    async def main():
        async with Queue("jobs", url=url) as queue:
            queue.put_nowait("mail")

    asyncio.run(main())


each_way = pytest.mark.parametrize("put", [by_producer, by_queue, in_the_background])


@each_way
def test_a_server_with_only_snapshots_causes_one_warning(with_files, caplog, put):
    for _ in range(2):
        put(with_files.url)
        [warning] = caplog.messages
        assert "the jobs of queue jobs are not durable" in warning


@each_way
def test_a_server_in_memory_causes_none(mini_redis, caplog, put):
    put(mini_redis.url)
    assert caplog.messages == []


@each_way
def test_a_user_who_may_not_ask_can_put_and_asks_once(mini_redis, caplog, put):
    admin = mini_redis.client()
    admin.execute_command("ACL", "SETUSER", "shop", "on", ">secret", "~*", "+@all", "-q.info")
    for _ in range(2):
        put(f"redis://shop:secret@{mini_redis.host}:{mini_redis.port}")
    assert caplog.messages == []
    assert [entry["count"] for entry in admin.acl_log()] == [1]
