import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { navigation } from '../navigation.js';
import { docs, root, url } from '../repository.js';
import { githubMarkdown } from './github-markdown.js';

const base = `${process.env.SITE_BASE ?? ''}/`;
const logo = join(
  root,
  'extensions/console/src/main/resources/io/miniredis/console/static/logo.svg',
);
const sidebar = navigation(docs);
const firstPage = (item) => item.link ?? firstPage(item.items[0]);

export default defineConfig({
  title: 'Mini-Redis',
  description: 'A Redis-compatible server with a job queue, in pure Java',
  base,
  srcDir: docs,
  outDir: join(root, 'target/site'),
  rewrites: { 'README.md': 'index.md' },
  head: [['link', { rel: 'icon', href: `${base}logo.svg` }]],
  metaChunk: true,
  // check-links.js checks them, with their anchors.
  ignoreDeadLinks: true,
  buildEnd: ({ outDir }) => copyFileSync(logo, join(outDir, 'logo.svg')),

  markdown: {
    anchor: { slugify: slug },
    // GitHub shows {braces} as text.
    attrs: { disable: true },
    languageAlias: { conf: 'properties' },
    config: githubMarkdown,
  },

  vite: {
    plugins: [
      {
        // Each page imports Vue, and is outside of the directory that has node_modules.
        name: 'vue-for-pages',
        enforce: 'pre',
        resolveId(id, importer, options) {
          if (!/^vue(\/|$)/.test(id) || !importer?.startsWith(docs)) return null;
          return this.resolve(id, join(root, 'distribution/site/package.json'), options);
        },
      },
    ],
    // The search index is large, and is loaded when the search opens.
    build: { chunkSizeWarningLimit: 2000 },
  },

  themeConfig: {
    logo: '/logo.svg',
    nav: [
      ...sidebar.map((section) => ({
        text: section.text,
        link: firstPage(section),
        activeMatch: `^/${firstPage(section).split('/')[1]}/`,
      })),
      // With a target, VitePress leaves the link to the browser.
      { text: 'Javadoc', link: '/api/index.html', target: '_self' },
    ],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        // Names such as Q.PUT and leader-port are found as a whole, and by their parts.
        // VitePress copies the text of these functions to the browser, so they can share nothing.
        miniSearch: {
          options: {
            tokenize: (text) =>
              (text.match(/[\p{L}\d]+([._-][\p{L}\d]+)*/gu) ?? []).flatMap((name) => [
                ...new Set([name, ...name.split(/[._-]/)]),
              ]),
          },
          searchOptions: {
            tokenize: (query) => query.match(/[\p{L}\d]+([._-][\p{L}\d]+)*/gu) ?? [],
            combineWith: 'AND',
            fuzzy: (term) => (term.length > 5 ? 1 : false),
          },
        },
      },
    },
    socialLinks: [{ icon: 'github', link: url }],
    editLink: { pattern: `${url}/edit/main/docs/:path`, text: 'Edit this page on GitHub' },
  },
});
