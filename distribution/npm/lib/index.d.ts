export interface Options {
  /** The port to listen on; by default a free one. */
  port?: number;
  /** Settings of redis.conf: `{ requirepass: 'secret', 'emulated-version': '7.2' }`. */
  config?: Record<string, string | number | boolean | (string | number)[]>;
}

/**
 * Starts a server on the loopback address. It exits with this process, and does not keep it alive.
 * Rejects with the server's log if it does not start.
 */
export function start(options?: Options): Promise<OwnServer>;

/**
 * Returns a global setup for Jest or Vitest, which provides a server for each worker, and fails a
 * complete run in which no client has connected. `mini-redis-server/global-setup` has no options.
 * Each of the runner's `projects` may have a global setup with its own options.
 */
export function globalSetup(
  options?: Pick<Options, 'config'>,
): (run: unknown, project?: unknown) => Promise<() => Promise<void>>;

/** The server of this worker of Jest or Vitest. Blocks until it runs. Needs the global setup. */
export function workerServer(): Server;

export interface OwnServer extends Server {
  /** Stops the server for good. A second call has no effect. */
  stop(): Promise<void>;
  /** Resolves with the exit status when the process has ended; null if it was killed. */
  readonly exited: Promise<number | null>;
}

export type Hook = (action: () => Promise<void>) => unknown;

/** Assertions reject with an AssertionError, and invalid arguments with an Error. */
export interface Server {
  /** `redis://127.0.0.1:41234`, with the password if there is one. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
  readonly clock: Clock;
  readonly faults: Faults;
  readonly journal: Journal;
  /** Returns to the baseline, with real time, no faults and an empty journal. Connections stay. */
  reset(): Promise<void>;
  /** Makes the current data, users and settings the state that `reset` returns to. */
  setBaseline(): Promise<void>;
  /** Closes all connections, and refuses new ones while a function runs. `discard` loses the data. */
  outage<T>(during: () => T | Promise<T>, options?: { discard?: boolean }): Promise<T>;
  /** Asserts that a client has ever connected. */
  assertUsed(): Promise<void>;
  /** The keys and the last commands, for a person who looks at a failed test. */
  report(): Promise<string>;
  /**
   * Resets the server before each test, and checks its faults afterwards. What a `beforeAll` sets
   * up lasts for its file or `describe` block. Under runners other than Jest and Vitest,
   * call this again at the start of each `describe` that has such a hook.
   */
  useHooks(hooks: { beforeAll: Hook; beforeEach: Hook; afterEach: Hook; afterAll: Hook }): void;
}

/** The server's clock. A move resolves with the new time, when all that fell due has happened. */
export interface Clock {
  advance(milliseconds: number): Promise<Date>;
  /** Sets it to the future or the past. A number is a Unix time in milliseconds. */
  set(time: Date | number): Promise<Date>;
  freeze(): Promise<void>;
  unfreeze(): Promise<void>;
}

export interface Faults {
  /** Selects commands by name, or all by `*`. */
  on(commands: string | string[], conditions?: FaultConditions): FaultScope;
  /** Closes the connections of clients whose name matches a glob. Rejects if there is none. */
  cutConnections(client?: string): Promise<number>;
  /** Asserts that a client has met each fault and outage since the last check or reset. */
  check(): Promise<void>;
}

export interface FaultConditions {
  /** A glob for any key of the command. */
  key?: string;
  /** A glob for the client's name. */
  client?: string;
  user?: string;
  /** How often it fires at most. */
  times?: number;
  /** How many commands pass first. */
  after?: number;
  /** Above 0, and at most 1. */
  probability?: number;
  /** Makes the choices of `probability` repeat. */
  seed?: number;
  /** Whether it need not fire. */
  optional?: boolean;
}

export interface FaultScope {
  /** Replies with this error, and does not run the command. */
  error(message: string): Promise<Fault>;
  /** Runs the command later, on the server's clock. */
  delay(milliseconds: number): Promise<Fault>;
  /** Runs the command, and never replies. */
  dropReply(): Promise<Fault>;
  /** Closes the connection, and does not run the command. */
  cutBefore(): Promise<Fault>;
  /** Runs the command, and closes the connection in place of the reply. */
  cutAfter(): Promise<Fault>;
  /** Any action of TEST.FAULT ADD, such as `'LOADING'` or `'CUTREPLY', 3`. */
  inject(...action: (string | number)[]): Promise<Fault>;
}

/** It ends with `close`, or with the next reset. */
export interface Fault {
  /** How often it has fired. A test that reads this may also expect 0. */
  hits(): Promise<number>;
  close(): Promise<void>;
}

/** The commands since the last reset. A pattern is the beginning of one, in glob words. */
export interface Journal {
  /** The commands of the clients whose name matches a glob. */
  client(name: string): Journal;
  /** The commands with a key, in any position, that matches a glob. */
  key(pattern: string): Journal;
  /** The oldest comes first. */
  entries(pattern?: string): Promise<JournalEntry[]>;
  assertCount(count: number, pattern: string): Promise<void>;
  assertNever(pattern: string): Promise<void>;
  /** Other commands may come in between. */
  assertOrder(...patterns: string[]): Promise<void>;
  /** Empties the whole journal, also through a view. */
  clear(): Promise<void>;
}

export interface JournalEntry {
  /** In upper case, with its subcommand. */
  command: string;
  /** Each is cut after 4 KiB. */
  arguments: string[];
  /** As one line; null if there is none yet. */
  reply: string | null;
  clientName: string;
  database: number;
}
