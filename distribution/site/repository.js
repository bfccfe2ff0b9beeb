// Where the repository is: on this machine, and on the web.
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const root = resolve(import.meta.dirname, '../..');
export const docs = join(root, 'docs');

const { GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_SHA } = process.env;

/** In a workflow, this is the repository that runs it, so that the site of a fork works too. */
export const url = GITHUB_REPOSITORY
  ? `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}`
  : readFileSync(join(root, 'pom.xml'), 'utf8').match(/<repository\.url>(.+?)</)[1];

/** The prefix of links to files of the repository. */
export const sources = `${url}/blob/${GITHUB_SHA ?? 'main'}`;
