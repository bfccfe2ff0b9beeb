// Reads the navigation from docs/contents.md, which is also the index for readers on GitHub.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const UNLISTED = ['README.md', 'contents.md'];

/** Returns VitePress's sidebar. Throws unless it has each page of the directory once. */
export function navigation(docs) {
  const sections = [];
  const listed = [];
  const problems = [];
  for (const line of readFileSync(join(docs, 'contents.md'), 'utf8').split(/\r?\n/)) {
    const section = sections.at(-1);
    const [, indent, text, page] = line.match(/^( {2})?- \[(.+)]\(([^#]+\.md)\)$/) ?? [];
    const parent = indent ? section?.items.at(-1) : section;
    if (line.startsWith('## ')) {
      sections.push({ text: line.slice(3), collapsed: sections.length > 1, items: [] });
    } else if (page && parent?.items) {
      parent.items.push({ text, link: `/${page}` });
      listed.push(page);
    } else if (section && /^- [^[]+$/.test(line)) {
      section.items.push({ text: line.slice(2), collapsed: true, items: [] });
    } else if (section && line.trim()) {
      problems.push(`"${line}" is not "## Kind", "- Subject" or "- [Title](page.md)"`);
    }
  }

  const pages = readdirSync(docs, { recursive: true }).filter((file) => file.endsWith('.md'));
  for (const page of new Set([...pages, ...listed])) {
    const times = listed.filter((other) => other === page).length;
    if (!pages.includes(page)) problems.push(`${page} does not exist: remove its line`);
    else if (times > 1) problems.push(`${page} is listed ${times} times: keep one line`);
    else if (times === 0 && !UNLISTED.includes(page)) problems.push(`${page} is missing: add it`);
  }
  if (problems.length > 0) {
    throw new Error(problems.map((problem) => `docs/contents.md: ${problem}`).join('\n'));
  }
  return sections;
}
