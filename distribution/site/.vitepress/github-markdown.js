// A plugin of markdown-it: pages that are written for GitHub work on the site as they are.
import { dirname, join, relative, resolve } from 'node:path';
import { docs, root, sources } from '../repository.js';

/** A phone has room for rows of this many characters, or for two columns without such a word. */
const PHONE_CHARACTERS = 60;
const LONG_WORD = /\S{18}/;

/** Links between pages stay on the site. Links to other files lead to the repository. */
function siteLink(href, page) {
  if (/^([a-z]+:|#)/.test(href)) return href;
  const [, path, anchor] = href.match(/^([^#]*)(.*)$/);
  const file = resolve(dirname(page), path);
  if (file === join(docs, 'README.md')) return `/${anchor}`;
  if (file.startsWith(`${docs}/`) && file.endsWith('.md')) return href;
  return `${sources}/${relative(root, file)}${anchor}`;
}

/** Gives style.css what it needs to show the rows of a wide table as cards on a phone. */
function describeTable(tokens) {
  const cells = (type) =>
    tokens.flatMap((token, index) => {
      if (token.type !== type) return [];
      return { token, text: tokens[index + 1].children.map(({ content }) => content).join('') };
    });
  for (const child of tokens.flatMap(({ children }) => children ?? [])) {
    child.meta = { ...child.meta, inTable: true };
  }
  const headers = cells('th_open');
  const widths = headers.map(() => 0);
  const body = cells('td_open');
  body.forEach(({ token, text }, index) => {
    const column = index % headers.length;
    token.attrSet('data-label', headers[column].text);
    widths[column] = Math.max(widths[column], text.length);
  });
  const width = widths.reduce((sum, each) => sum + each);
  const wraps = headers.length <= 2 && !body.some(({ text }) => LONG_WORD.test(text));
  if (width > PHONE_CHARACTERS && !wraps) tokens[0].attrJoin('class', 'wide');
}

export function githubMarkdown(md) {
  const rules = md.renderer.rules;
  const wrap = (name, rule) => {
    const original = rules[name];
    rules[name] = (...args) => rule(args[0][args[1]], () => original(...args), args[3]);
  };

  wrap('link_open', (token, render, env) => {
    token.attrSet('href', siteLink(token.attrGet('href'), env.path));
    return render();
  });

  wrap('fence', (token, render) =>
    token.info.trim() === 'mermaid'
      ? `<MermaidDiagram source="${encodeURIComponent(token.content)}" />`
      : render(),
  );

  // A block for Maven that is followed by one for Gradle becomes two tabs.
  md.core.ruler.after('normalize', 'build-tool-tabs', (state) => {
    state.src = state.src.replace(
      /^```xml\n([^`]*```\n\n)```gradle\n([^`]*```)$/gm,
      '::: code-group\n\n```xml [Maven]\n$1```gradle [Gradle]\n$2\n\n:::',
    );
  });

  md.core.ruler.push('tables', ({ tokens }) => {
    tokens.forEach((token, start) => {
      if (token.type !== 'table_open') return;
      const end = tokens.findIndex(({ type }, index) => index > start && type === 'table_close');
      describeTable(tokens.slice(start, end));
    });
  });

  // VitePress's own rule drops the attributes.
  rules.table_open = (tokens, index, options, env, renderer) => {
    tokens[index].attrSet('tabindex', '0');
    return renderer.renderToken(tokens, index, options);
  };

  // A long name in a table may wrap after a dot, a slash or an underscore.
  wrap('code_inline', (token, render) =>
    token.meta?.inTable && token.content.length > 20
      ? render().replace(/(?<=\w[._/])(?=\w)/g, '<wbr>')
      : render(),
  );

  // Vue would evaluate {{ this }}.
  for (const name of ['text', 'code_inline']) {
    wrap(name, (token, render) =>
      token.content.includes('{{') ? `<span v-pre>${render()}</span>` : render(),
    );
  }
}
