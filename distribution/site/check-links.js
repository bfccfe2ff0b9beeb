// Checks links and anchors with lychee, without a network.
//   node check-links.js        the navigation, all Markdown files, and the pages that other files name
//   node check-links.js SITE   the built site, with its Javadoc and its links into the repository
import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { navigation } from './navigation.js';
import { docs, root, sources } from './repository.js';

/** A page that an error message, an alert rule or a script names, with or without an anchor. */
const MENTION = String.raw`\bdocs/[a-zA-Z0-9/_-]+\.md(#[a-z0-9_-]+)?`;

const scratch = fs.mkdtempSync(join(tmpdir(), 'mini-redis-links-'));
const problems = [];

function git(...args) {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\n').filter(Boolean);
}

function lychee(files, ...options) {
  const { stdout, stderr, status, error } = spawnSync(
    'lychee',
    ['--offline', '--include-fragments', '--no-progress', '--format=json', ...options, ...files],
    { cwd: root, encoding: 'utf8', maxBuffer: Infinity },
  );
  // The status 2 means broken links.
  if (status !== 0 && status !== 2) throw error ?? new Error(`lychee failed: ${stderr}`);
  const report = JSON.parse(stdout);
  for (const [file, links] of Object.entries(report.error_map)) {
    const name = file.replace(`${scratch}/`, '').replace(/\.mentions\.md$/, '');
    for (const link of links) {
      const target = link.url
        .replace(`${pathToFileURL(scratch)}/`, '')
        .replace(`${pathToFileURL(root)}/`, '');
      problems.push(`${name}: ${target}: ${link.status.text}`);
    }
  }
  if (status !== 0 && problems.length === 0) problems.push(`lychee failed: ${stdout}${stderr}`);
  if (report.successful === 0) problems.push('lychee found no working link');
  return report.successful;
}

/** Writes the mentions of each file as Markdown links, and returns those files. */
function mentions() {
  const files = new Set();
  for (const match of git('grep', '--untracked', '-I', '-o', '-E', MENTION)) {
    const [source, page] = match.split(':');
    const file = join(scratch, `${source}.mentions.md`);
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.appendFileSync(file, `[page](${pathToFileURL(root)}/${page})\n`);
    files.add(file);
  }
  return files;
}

function checkSources() {
  try {
    navigation(docs);
  } catch (error) {
    problems.push(error.message);
  }
  const markdown = git('ls-files', '--cached', '--others', '--exclude-standard', '*.md');
  return lychee([...markdown.filter((file) => fs.existsSync(join(root, file))), ...mentions()]);
}

function checkSite(site) {
  // Links begin with the base path, so the site is checked under that path.
  const served = join(scratch, 'site', process.env.SITE_BASE ?? '');
  fs.cpSync(site, served, { recursive: true });
  const files = fs.readdirSync(served, { recursive: true }).map((file) => join(served, file));
  for (const file of files.filter((name) => /\.(html|css)$/.test(name))) {
    const remote =
      /(?:<(?:script|img|link|iframe)\b[^>]*\b(?:src|href)=|url\(|@import )["']?((?:https?:)?\/\/[^"')]+)/;
    const [, address] = fs.readFileSync(file, 'utf8').match(remote) ?? [];
    if (address)
      problems.push(`${file.slice(scratch.length + 1)}: loads ${address}: copy it into docs/`);
  }
  return lychee(
    files.filter((file) => file.endsWith('.html')),
    `--root-dir=${join(scratch, 'site')}`,
    '--index-files=index.html,.',
    `--remap=^${sources}/ ${pathToFileURL(root)}/`,
  );
}

try {
  const site = process.argv[2];
  const working = site ? checkSite(resolve(site)) : checkSources();
  if (problems.length > 0) {
    console.error(problems.sort().join('\n'));
    process.exitCode = 1;
  } else {
    console.log(`${working} links of the ${site ? 'site' : 'repository'} work`);
  }
} finally {
  fs.rmSync(scratch, { recursive: true });
}
