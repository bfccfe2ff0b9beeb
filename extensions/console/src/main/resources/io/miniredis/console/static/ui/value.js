import { useState } from 'preact/hooks';
import { isCut, startOf } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { size } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { decode, hexDump } from '../decode/decode.js';
import { JSON_TOKEN } from '../decode/json.js';
import { Badge, Notice } from './parts.js';

const { button, div, pre, span } = tags;

const MAX_SHOWN_CHARACTERS = 200_000;
const MAX_COLOURED_CHARACTERS = 50_000;

/** @param {string} json */
function coloured(json) {
  if (json.length > MAX_COLOURED_CHARACTERS) return json;
  return json.split(new RegExp(`(${JSON_TOKEN.source})`)).map((token, i, all) => {
    if (token[0] === '"')
      return span({ class: all[i + 2] === ':' ? 'json-name' : 'json-string' }, token);
    return /^[-\w]/.test(token) ? span({ class: 'json-literal' }, token) : token;
  });
}

/**
 * A value in the most readable form that the console can decode, or in hex.
 *
 * @param {{ bytes: Stored, label?: string }} props
 */
export function Value({ bytes, label = 'Value' }) {
  const [asHex, setAsHex] = useState(false);
  const { data } = useLoad(() => decode(startOf(bytes), isCut(bytes)), [bytes]);
  if (!data) return null;
  const text = asHex ? hexDump(startOf(bytes)) : data.text;
  const shown = text.slice(0, MAX_SHOWN_CHARACTERS);
  const onClick = () => setAsHex(!asHex);
  const toggle = button({ type: 'button', class: 'small', 'aria-pressed': asHex, onClick }, 'Hex');
  const look = asHex || data.isHex ? 'code hex' : 'code';
  return div(
    { class: 'value' },
    div(
      { class: 'actions' },
      data.formats.map((format) => h(Badge, null, format)),
      span({ class: 'muted grow' }, size(bytes.length)),
      data.formats[0] !== 'binary' && toggle,
    ),
    data.warning && h(Notice, null, data.warning),
    (isCut(bytes) || shown !== text) &&
      h(Notice, null, 'The value is large, so only its beginning is shown.'),
    pre(
      { class: look, tabIndex: 0, role: 'group', 'aria-label': label },
      data.isJson && !asHex ? coloured(shown) : shown,
    ),
  );
}
