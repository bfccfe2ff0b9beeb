'use strict';
// All that this package knows about Jest and Vitest. Neither has a hook for "each describe block",
// so ours are added to the tree of a file's tests before it runs.

const SELECTING_OPTIONS = [
  ...['watch', 'watchAll', 'shard', 'testNamePattern', 'testPathPattern', 'filter'],
  ...['onlyChanged', 'onlyFailures', 'findRelatedTests', 'runTestsByPath', 'changed', 'related'],
];
// These end up among the project's own settings.
const SELECTING_FLAG =
  /^--((select-?|ignore-?)?projects?|test-?(path-?ignore-?patterns|match|regex)|roots|exclude|dir)(=|$)/i;

function selects(config) {
  return (
    SELECTING_OPTIONS.some((name) => config[name]) ||
    config.testPathPatterns?.patterns.length > 0 ||
    process.argv.some((argument) => SELECTING_FLAG.test(argument))
  );
}

/** Whether a run is known to have all test files, given the argument of its global setup. */
function hasAllFiles(run) {
  if (run?.vitest) return !selects(run.vitest.config) && !run.vitest.filenamePattern?.length;
  return run?.nonFlagArgs?.length === 0 && !selects(run);
}

function jestTests(root) {
  const below = (block) => (block.children ?? []).flatMap((child) => [child, ...below(child)]);
  const all = (type) => below(root).filter((child) => child.type === type);
  return {
    aroundBlocks(enter, leave) {
      for (const parent of all('describeBlock')) {
        const hook = (type, fn) => ({ type, fn, parent, asyncError: new Error(), seenDone: false });
        parent.hooks.unshift(hook('beforeAll', enter), hook('afterAll', leave));
      }
    },
    haveAllPassed: () => all('test').every((test) => test.status === 'done' && !test.errors.length),
  };
}

async function vitestTests(root) {
  const vitest = globalThis.__vitest_index__ ?? (await import('vitest')); // VM pools cannot import
  const hooksOf =
    vitest.TestRunner?.getSuiteHooks ?? (await vitest.vi.importActual('vitest/suite')).getHooks;
  const order = globalThis.__vitest_worker__.config.sequence.hooks;
  if (order === 'parallel') {
    throw new Error("useHooks needs hooks that run in turn: set sequence.hooks to 'stack'");
  }
  const runFirst = (hooks, hook) => (order === 'stack' ? hooks.push(hook) : hooks.unshift(hook));
  const below = (suite) => (suite.tasks ?? []).flatMap((task) => [task, ...below(task)]);
  const all = (type) => below(root).filter((task) => task.type === type);
  return {
    aroundBlocks(enter, leave, reset) {
      runFirst(hooksOf(root).afterAll, reset); // the afterAll of useHooks may be the last
      for (const hooks of all('suite').map((suite) => hooksOf(suite))) {
        hooks.beforeAll.unshift(enter);
        runFirst(hooks.afterAll, leave);
      }
    },
    haveAllPassed: () => all('test').every((test) => test.result?.state === 'pass'),
  };
}

/**
 * Returns a function that finds the tests to which a beforeAll that is declared now applies, given
 * the arguments of that hook. It finds nothing under other runners.
 */
function testsOfThisScope() {
  const jest = Object.getOwnPropertySymbols(globalThis).find(
    (symbol) => symbol.description === 'JEST_STATE_SYMBOL',
  );
  const block = jest && globalThis[jest].currentDescribeBlock;
  return async (hookArguments) => {
    if (block) return jestTests(block);
    const suite = globalThis.__vitest_worker__ && hookArguments.at(-1);
    return suite && vitestTests(suite);
  };
}

module.exports = { hasAllFiles, testsOfThisScope };
