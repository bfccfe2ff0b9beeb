const Redis = require('ioredis');

globalThis.server = require('mini-redis-server').workerServer();
server.useHooks({ beforeAll, beforeEach, afterEach, afterAll });

// The application, whose client connects on its first command.
const url = process.env.DECOY_URL ?? server.url;
globalThis.client = new Redis(url, { lazyConnect: true, connectionName: 'shop' });
afterAll(() => client.status === 'wait' || client.disconnect());

// Neither runner can reverse the tests of a file.
globalThis.inOrder = (...declarations) =>
  (process.env.ORDER === 'reversed' ? declarations.reverse() : declarations).forEach((it) => it());
