// JSON as text.

export const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[{[]\s*[}\]]|[{}[\],:]|[^\s"{}[\],:]+/g;
const MAX_INDENT = 40;

/**
 * Indents an object or an array; null for other text. It moves tokens, since parsing would round
 * large numbers.
 *
 * @param {string} text
 */
export function formatJson(text) {
  if (!/^\s*[{[]/.test(text)) return null;
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let depth = 0;
  /** @param {number} change */
  const newLine = (change) => `\n${'  '.repeat(Math.min(MAX_INDENT, (depth += change)))}`;
  return (text.match(JSON_TOKEN) ?? [])
    .map((token) => {
      if (token === '{' || token === '[') return token + newLine(1);
      if (token === '}' || token === ']') return newLine(-1) + token;
      if (token === ',') return token + newLine(0);
      return token === ':' ? ': ' : token;
    })
    .join('');
}
