// Edits that lose no update: the server writes only if the value is still the one that the user saw.
import { useState } from 'preact/hooks';
import { call, run, throwErrors } from '../core/api.js';
import { escape, toBytes, toPlainText, unescape } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { FormDialog } from '../ui/dialog.js';
import { mono } from '../ui/parts.js';

const { label, p, span, textarea } = tags;

/** A field for bytes. Bytes that a text field would change are edited with escapes. */
export function BytesField({ label: text, name, bytes = '', rows = 1 }) {
  const plain = toPlainText(bytes);
  const submitOnEnter = (event) => {
    if (event.key === 'Enter' && (rows === 1 || event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      event.target.form.requestSubmit();
    }
  };
  return label(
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
}

/** The bytes of a `BytesField` that began with `original`. */
export const readBytes = (fields, name, original = '') =>
  (toPlainText(original) === null ? unescape : toBytes)(fields[name]);

/** Runs `commands` if `read` still replies `expected`, and returns whether it did. */
export async function changeIfUnchanged(key, read, expected, commands) {
  const { conflict, replies } = await call('change', { key, read, expected, commands });
  return !conflict && Boolean(throwErrors(replies));
}

/**
 * Edits one value. After a conflict it shows the other version, which a second "Save" then replaces.
 *
 * @param read the command that replied `expected`
 * @param write makes the commands from the new bytes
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
  const [other, setOther] = useState(null);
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
