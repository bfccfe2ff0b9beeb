// Checks that the search of the built site finds each command by its name first.
//   node check-search.js SITE
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import MiniSearch from 'minisearch';
import { docs } from './repository.js';
import { miniSearch } from './search.js';

const chunks = join(process.argv[2], 'assets/chunks');
const chunk = readdirSync(chunks).find((name) => name.startsWith('@localSearchIndex'));
const { default: json } = await import(
  `data:text/javascript;base64,${readFileSync(join(chunks, chunk), 'base64')}`
);

// As VitePress's search box loads it.
const index = MiniSearch.loadJSON(json, {
  fields: ['title', 'titles', 'text'],
  storeFields: ['title', 'titles'],
  searchOptions: {
    prefix: true,
    boost: { title: 4, text: 2, titles: 1 },
    ...miniSearch.searchOptions,
  },
  ...miniSearch.options,
});

let found = 0;
for (const page of readdirSync(join(docs, 'commands'))) {
  const text = readFileSync(join(docs, 'commands', page), 'utf8');
  for (const [, command] of text.matchAll(/^## ([A-Z].*)$/gm)) {
    const first = index.search(command.toLowerCase())[0]?.id;
    if (first?.endsWith(`/commands/${page.replace(/md$/, 'html')}#${slug(command)}`)) {
      found++;
    } else {
      console.error(`the search for ${command} finds ${first ?? 'nothing'} first, not its entry`);
      process.exitCode = 1;
    }
  }
}
if (found === 0) throw new Error('docs/commands has no entries');
console.log(`The search finds ${found} commands first`);
