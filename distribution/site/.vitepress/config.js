import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { navigation } from '../navigation.js';
import { docs, root, url } from '../repository.js';
import { miniSearch } from '../search.js';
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
  // GitHub would show front matter as a table, so the pages have none.
  transformPageData({ relativePath, frontmatter }) {
    if (relativePath === 'index.md') {
      Object.assign(frontmatter, { layout: 'home', pageClass: 'front-page' });
    } else if (relativePath.startsWith('commands/')) {
      frontmatter.pageClass = relativePath.endsWith('overview.md') ? 'command-index' : 'commands';
    }
  },
  buildEnd: ({ outDir }) => copyFileSync(logo, join(outDir, 'logo.svg')),

  markdown: {
    anchor: { slugify: slug },
    // GitHub shows {braces} as text.
    attrs: { disable: true },
    languageAlias: { conf: 'properties', gradle: 'kotlin' },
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
      options: { detailedView: true, miniSearch },
    },
    socialLinks: [{ icon: 'github', link: url }],
    editLink: { pattern: `${url}/edit/main/docs/:path`, text: 'Edit this page on GitHub' },
  },
});
