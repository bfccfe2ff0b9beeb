// Edits that lose no update: the server writes only if the value is still the one that the user
// saw.
import { useState } from 'preact/hooks';
import { call, orThrow, run } from '../core/api.js';
import { escape, toBytes, toPlainText, unescape } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { FormDialog } from '../ui/dialog.js';
import { mono } from '../ui/parts.js';

const { input, label, p, span, textarea } = tags;

/**
 * A field for bytes. Bytes that a text field would change are edited with escapes. A field of several
 * lines offers them for text too.
 *
 * @param {{ label: string, name: string, bytes?: Bytes, rows?: number }} props
 */
export function BytesField({ label: text, name, bytes = '', rows = 1 }) {
  const plain = toPlainText(bytes);
  /** @type {preact.JSX.KeyboardEventHandler<HTMLTextAreaElement>} */
  const submitOnEnter = (event) => {
    if (event.key === 'Enter' && (rows === 1 || event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      event.currentTarget.form?.requestSubmit();
    }
  };
  const field = label(
    { class: 'field' },
    span(text, plain === null && ' (binary: \\xNN is one byte)'),
    textarea({
      name,
      rows,
      class: 'mono',
      spellcheck: false,
      defaultValue: plain ?? escape(bytes),
      onKeyDown: submitOnEnter,
    }),
  );
  return [
    field,
    rows > 1 &&
      plain !== null &&
      label(
        { class: 'choice' },
        span('Binary: \\xNN is one byte'),
        input({ type: 'checkbox', name: `${name}-binary` }),
      ),
  ];
}

/**
 * The bytes of a `BytesField` that began with `original`.
 *
 * @param {Fields} fields
 * @param {string} name
 */
export const readBytes = (fields, name, original = '') =>
  (toPlainText(original) === null || fields[`${name}-binary`] ? unescape : toBytes)(fields[name]);

/**
 * Runs `commands` if `read` still replies `expected`, and returns whether it did.
 *
 * @param {Bytes} key
 * @param {ReadCommand} read
 * @param {Scalar | null} expected
 * @param {Command[]} commands
 */
export async function changeIfUnchanged(key, read, expected, commands) {
  const result = await call('change', { key, read, expected, commands });
  if (!result.conflict) result.replies.forEach(orThrow);
  return !result.conflict;
}

/**
 * Edits one value. After a conflict it shows the other version, which a second "Save" then
 * replaces.
 *
 * @param {{
 *   name: Bytes,
 *   title: string,
 *   label?: string,
 *   bytes: Bytes,
 *   rows?: number,
 *   read: ReadCommand,
 *   expected: Scalar,
 *   write: (bytes: Bytes) => Command[],
 *   onDone: () => void,
 *   onClose: () => void,
 * }} props `read` is the command that replied `expected`
 */
export function EditDialog({
  name,
  title,
  label: text = 'Value',
  bytes,
  rows = 10,
  read,
  expected,
  write,
  onDone,
  onClose,
}) {
  const [other, setOther] = useState(/** @type {{ value: Scalar | null } | null} */ (null));
  /** @param {Fields} fields */
  async function action(fields) {
    const commands = write(readBytes(fields, 'value', bytes));
    if (await changeIfUnchanged(name, read, other ? other.value : expected, commands))
      return onDone();
    setOther({ value: await run(...read) });
    throw new Error(
      'The key has changed since you opened it, so nothing was saved. Save again to overwrite that change.',
    );
  }
  return h(
    FormDialog,
    { title, verb: 'Save', action, onClose },
    h(BytesField, { label: text, name: 'value', bytes, rows }),
    other && p('Current value: ', other.value === null ? 'nothing' : mono(other.value, 2000)),
  );
}
