// Completion and hints from the reply of COMMAND DOCS.

/**
 * @typedef {{ name: string, summary?: string, usage: string, tokens: string[] }} KnownCommand
 * @typedef {{ title: string, summary?: string, line: string }} Suggestion
 */

const MAX_SUGGESTIONS = 8;

/** @type {(argument: ArgumentDoc) => string} */
function usageOf({
  type,
  token,
  name,
  display_text: text = name,
  flags = [],
  arguments: parts = [],
}) {
  const inner =
    {
      oneof: parts.map(usageOf).join(' | '),
      block: parts.map(usageOf).join(' '),
      'pure-token': '',
    }[type] ?? text;
  const once = [token, inner].filter(Boolean).join(' ');
  const repeated = flags.includes('multiple')
    ? `${once} [${flags.includes('multiple_token') ? once : inner} ...]`
    : once;
  if (flags.includes('optional')) return `[${repeated}]`;
  return type === 'oneof' ? `<${repeated}>` : repeated;
}

/** @type {(doc: { token?: string, arguments?: ArgumentDoc[] }) => string[]} */
const tokensOf = ({ token, arguments: parts = [] }) => [
  ...(token ? [token] : []),
  ...parts.flatMap(tokensOf),
];

/**
 * Flattens the reply into commands and subcommands.
 *
 * @param {Record<string, CommandDoc>} docs
 * @returns {KnownCommand[]}
 */
export function toCatalogue(docs) {
  return Object.entries(docs)
    .flatMap(([name, doc]) => [
      {
        name: name.toUpperCase().replace('|', ' '),
        summary: doc.summary,
        usage: (doc.arguments ?? []).map(usageOf).join(' '),
        tokens: tokensOf(doc),
      },
      ...toCatalogue(doc.subcommands ?? {}),
    ])
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * The command that a line begins with, and the suggestions for its last word.
 *
 * @param {KnownCommand[]} catalogue
 * @param {string} line
 * @returns {{ command?: KnownCommand, suggestions: Suggestion[] }}
 */
export function complete(catalogue, line) {
  const typed = line.trimStart().toUpperCase();
  const command = catalogue.findLast(({ name }) => `${typed} `.startsWith(`${name} `));
  const word = typed.slice(typed.search(/\S*$/));
  const names = catalogue
    .filter(
      ({ name }) => typed && name.startsWith(typed) && !name.slice(typed.length).includes(' '),
    )
    .map(({ name, summary }) => ({ title: name, summary, line: `${name} ` }));
  const options = [...new Set(command?.tokens)]
    .filter(
      (token) => word && command && typed.length > command.name.length && token.startsWith(word),
    )
    .map((token) => ({ title: token, line: `${line.slice(0, -word.length)}${token} ` }));
  return { command, suggestions: [...names, ...options].slice(0, MAX_SUGGESTIONS) };
}
