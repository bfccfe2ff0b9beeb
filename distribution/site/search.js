// The options of the site's search, which is MiniSearch.
// VitePress copies the text of these functions to the browser, so they can share only globals.
export const miniSearch = {
  options: {
    // Names such as Q.PUT and leader-port are found as a whole, and by their parts.
    tokenize: (text) =>
      (text.match(/[\p{L}\d]+([._-]+[\p{L}\d]+)*/gu) ?? []).flatMap((name) => [
        ...new Set([name, ...name.split(/[._-]+/)]),
      ]),
  },
  searchOptions: {
    tokenize: (query) => {
      const terms = query.match(/[\p{L}\d]+([._-]+[\p{L}\d]+)*/gu) ?? [];
      // MiniSearch passes boostDocument one term at a time, but a command may have two.
      globalThis.searchedCommand = terms.join(' ').toUpperCase();
      return terms;
    },
    // The entry of the command with exactly that name comes first.
    boostDocument: (id, term, { title }) =>
      title === globalThis.searchedCommand && id.includes('/commands/') ? 1000 : 1,
    combineWith: 'AND',
    fuzzy: (term) => (term.length > 5 ? 1 : false),
  },
};
