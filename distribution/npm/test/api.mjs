// Tests the installed package. OtherLanguagesPagesTest and the release rehearsal run this file.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import Redis from 'ioredis';
import { start, workerServer } from 'mini-redis-server';

test('a server from its start to its stop', async (t) => {
  const server = await start({ config: { requirepass: 'p@ss wörd', appendonly: true } });
  const redis = new Redis(server.url, { lazyConnect: true, connectionName: 'shop' });
  redis.on('error', () => {});
  t.after(() => redis.disconnect());

  await t.test('proves nothing without a client', async () => {
    const unused = { name: 'AssertionError', message: /client has ever connected/ };
    await server.journal.assertNever('SET');
    await assert.rejects(server.assertUsed(), unused);
    await server.outage(() => {});
    await server.faults.check();
  });

  await t.test('has a clock and a baseline', async () => {
    await redis.set('seed', 1);
    await server.setBaseline();
    await server.clock.freeze();
    await server.clock.set(new Date('2040-01-01'));
    await redis.set('k', 'v', 'PX', 1000);
    assert.deepEqual(await server.clock.advance(400), new Date('2040-01-01T00:00:00.400Z'));
    assert.equal(await redis.pttl('k'), 600);
    await server.reset();
    assert.deepEqual(await redis.keys('*'), ['seed']);
  });

  await t.test('has a journal, whose reply may come in pieces', async () => {
    const value = 'ä'.repeat(2000);
    await Promise.all(Array.from({ length: 100 }, () => redis.mset('a', value, 'käse', 1)));
    const entries = await server.journal.client('shop').key('kä*').entries('MSET');
    assert.equal(entries.length, 100);
    assert.deepEqual(entries[99], {
      command: 'MSET',
      arguments: ['a', value, 'käse', '1'],
      reply: 'OK',
      clientName: 'shop',
      database: 0,
    });
    await server.journal.key('1').assertNever('*');
    await assert.rejects(server.journal.assertOrder('MSET', 'GET'), /found no 'GET'.*\n/);
  });

  await t.test('has faults, which must fire', async () => {
    const fault = await server.faults.on(['GET', 'DEL'], { key: 'k', times: 1 }).error('ERR no');
    await assert.rejects(redis.get('k'), /ERR no/);
    assert.equal(await fault.hits(), 1);
    const closed = new Promise((resolve) => redis.once('close', resolve));
    await server.outage(() => closed);
    await server.faults.check();

    await server.faults.on('SETEX').cutBefore();
    await assert.rejects(server.faults.check(), /never fired/);
    server.faults.on('GET');
    await assert.rejects(server.faults.check(), /set no fault/);
    assert.throws(() => server.faults.on('GET', { time: 1 }), /condition time/);
  });

  await t.test('warns of a client name that never connected', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    await server.journal.client('shop').assertNever('DEL');
    assert.equal(warn.mock.callCount(), 0);
    await server.journal.client('shpo').assertNever('DEL');
    await server.journal.client('shpo').entries();
    assert.equal(warn.mock.callCount(), 2);
    assert.match(warn.mock.calls[0].arguments[0], /No client has had the name 'shpo'.*shop/);
  });

  await t.test('has a scope for each call of useHooks under other runners', async () => {
    const [file, block] = [{}, {}];
    for (const scope of [file, block]) {
      const names = ['beforeAll', 'beforeEach', 'afterEach', 'afterAll'];
      server.useHooks(Object.fromEntries(names.map((name) => [name, (fn) => (scope[name] = fn)])));
    }
    await file.beforeAll();
    await block.beforeAll();
    await redis.set('of the block', 1);
    await file.beforeEach();
    await redis.set('of the test', 1);
    await block.beforeEach();
    assert.equal(await redis.exists('of the block', 'of the test'), 2);
    await block.afterAll();
    await file.beforeEach();
    assert.equal(await redis.exists('of the block', 'of the test'), 0);
  });

  await t.test('leaves no files', async () => {
    const [, directory] = await redis.config('GET', 'dir');
    assert.ok(existsSync(directory));
    await server.stop();
    await server.stop();
    assert.ok(!existsSync(directory));
    await assert.rejects(server.reset(), /has stopped/);
  });
});

describe('under node:test', async () => {
  const server = await start();
  const redis = new Redis(server.url);
  server.useHooks({ beforeAll: before, beforeEach, afterEach, afterAll: after });
  after(() => redis.disconnect());
  after(() => server.stop());

  test('a subtest shares the data, the journal and the faults of its parent', async (t) => {
    await redis.set('a', 1);
    await server.faults.on('DEL').error('ERR broken');
    await t.test('inner', async () => {
      await assert.rejects(server.journal.assertNever('SET'));
      assert.equal(await redis.get('a'), '1');
    });
    await assert.rejects(redis.del('a'), /broken/);
  });

  test('the next test starts empty, and skips itself', async (t) => {
    assert.equal(await redis.incr('a'), 1);
    t.skip();
  });

  test('the test after a skipped one starts empty', async () => {
    assert.equal(await redis.incr('a'), 1);
  });
});

test('a mistake in the setup is named', async () => {
  await assert.rejects(start({ password: 'secret' }), /option password is unknown/);
  await assert.rejects(start({ config: { maxmemroy: 1 } }), /has not started:.*maxmemroy/s);
  await assert.rejects(start({ config: { 'cluster-enabled': true } }), /cannot run as a cluster/);
  assert.throws(workerServer, /needs globalSetup/);
});

test('a platform without its server is named', () => {
  for (const [platform, message] of [
    ['aix', /has no server for aix-arm64.*MINI_REDIS_EXECUTABLE/],
    ['darwin', /mini-redis-server-darwin-arm64 is missing/],
  ]) {
    const script = `const { start } = require('mini-redis-server');
      Object.defineProperties(process, { platform: { value: '${platform}' }, arch: { value: 'arm64' } });
      start();`;
    const env = { ...process.env, MINI_REDIS_EXECUTABLE: '' };
    assert.match(String(spawnSync(process.execPath, ['-e', script], { env }).stderr), message);
  }
});

test('the check for glibc looks up no host names', () => {
  const script = `const { start } = require('mini-redis-server');
    Object.defineProperties(process, { platform: { value: 'linux' }, arch: { value: 's390x' } });
    process.report.getReport = () => {
      console.log('during', process.report.excludeNetwork);
      return { header: {} };
    };
    start().catch(() => console.log('after', process.report.excludeNetwork));`;
  const env = { ...process.env, MINI_REDIS_EXECUTABLE: '', FORCE_COLOR: '0' };
  const { stdout } = spawnSync(process.execPath, ['-e', script], { env });
  assert.match(String(stdout), /during true\s+after false/);
});
