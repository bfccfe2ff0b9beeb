// Errors and messages, which may be too long for their line.
import { show, startOf, toText, withoutCutCharacter } from '../core/bytes.js';
import { tags } from '../core/dom.js';

const { details, pre, span, summary } = tags;

const LINE_BYTES = 120;

/**
 * A text with all its lines. The server may have cut it in the middle of a character.
 *
 * @type {(text: Stored, label: string) => Child}
 */
export function wholeText(text, label) {
  const bytes = startOf(text);
  const shown =
    toText(bytes) ??
    toText(withoutCutCharacter(bytes)) ??
    bytes
      .split('\n')
      .map((line) => show(line, Infinity))
      .join('\n');
  return pre(
    { class: 'code trace', tabIndex: 0, role: 'group', 'aria-label': label },
    shown,
    bytes !== text && '…',
  );
}

/**
 * One line, which opens to the whole text if there is more.
 *
 * @param {Stored} text
 * @param {string} look
 * @param {Stored} line the part that stands for the text
 */
export function longText(text, look, line = text) {
  const short = span({ class: look }, show(line, LINE_BYTES));
  return line === text && text.length <= LINE_BYTES
    ? short
    : details(summary(short), wholeText(text, 'Whole text'));
}
