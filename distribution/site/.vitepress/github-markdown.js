// A plugin of markdown-it: pages that are written for GitHub work on the site as they are.
import { dirname, join, relative, resolve } from 'node:path';
import { docs, root, sources } from '../repository.js';

/** Links between pages stay on the site. Links to other files lead to the repository. */
function siteLink(href, page) {
  if (/^([a-z]+:|#)/.test(href)) return href;
  const [, path, anchor] = href.match(/^([^#]*)(.*)$/);
  const file = resolve(dirname(page), path);
  if (file === join(docs, 'README.md')) return `/${anchor}`;
  if (file.startsWith(`${docs}/`) && file.endsWith('.md')) return href;
  return `${sources}/${relative(root, file)}${anchor}`;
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

  // A cell with a sentence gets a minimum width: see style.css.
  rules.td_open = (tokens, index, options, env, renderer) => {
    const text = tokens[index + 1].children.map((child) => child.content).join('');
    if (text.length > 60) tokens[index].attrJoin('class', 'prose');
    return renderer.renderToken(tokens, index, options);
  };

  // Vue would evaluate {{ this }}.
  for (const name of ['text', 'code_inline']) {
    wrap(name, (token, render) =>
      token.content.includes('{{') ? `<span v-pre>${render()}</span>` : render(),
    );
  }
}
