import { escape, isCut, startOf, toText } from '../core/bytes.js';
import { tags } from '../core/dom.js';
import { size } from '../core/format.js';

const { div, mark, pre, span } = tags;

const CONTEXT_CHARACTERS = 40;

/**
 * Two versions of a value. All from their first to their last difference is marked, and what they
 * share around it is shortened.
 *
 * @param {{ before: Stored, after: Stored }} props
 */
export function Difference({ before, after }) {
  const bytes = [before, after].map(startOf);
  const texts = bytes.map(toText);
  const [old, now] = bytes.map((each, i) => [
    ...(texts.includes(null) ? escape(each) : (texts[i] ?? '')),
  ]);
  const shorter = Math.min(old.length, now.length);
  let head = 0;
  while (head < shorter && old[head] === now[head]) head++;
  let tail = 0;
  while (head + tail < shorter && old.at(-1 - tail) === now.at(-1 - tail)) tail++;
  // Short lines before the first difference would push it out of its box, so only one is shown.
  const context = old.slice(Math.max(0, head - CONTEXT_CHARACTERS), head).join('');
  const lead = context.split('\n').slice(-2).join('\n');

  /** @type {(title: string, value: Stored, characters: string[], tone: string) => Child} */
  function version(title, value, characters, tone) {
    const end = characters.length - tail;
    /** @type {(from: number, to: number) => string} */
    const part = (from, to) => characters.slice(from, to).join('');
    return div(
      { class: 'field' },
      span(`${title} (${size(value.length)})`),
      pre(
        { class: 'code', tabIndex: 0, role: 'group', 'aria-label': title },
        [...lead].length < head && '…',
        lead,
        mark({ class: tone }, part(head, end)),
        part(end, end + CONTEXT_CHARACTERS),
        (tail > CONTEXT_CHARACTERS || isCut(value)) && '…',
      ),
    );
  }
  return div(
    { class: 'difference' },
    version('When you opened it', before, old, 'bad'),
    version('Current value', after, now, 'good'),
  );
}
