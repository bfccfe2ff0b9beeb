// One key: its facts, the actions for every type, and the view of its value.
import { useEffect, useRef, useState } from 'preact/hooks';
import { run, throwErrors, tryAll } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { duration, size } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { go, hrefWith } from '../core/router.js';
import { FormDialog, useDialog } from '../ui/dialog.js';
import { Card, Empty, Field, IconButton, Loaded, mono } from '../ui/parts.js';
import { BytesField, readBytes } from './edit.js';
import { TYPES, typeBadge } from './types.js';

const { a, button, div, h2, p, span } = tags;

async function describe(name) {
  const [type, ttl, bytes] = await tryAll([
    ['TYPE', name],
    ['PTTL', name],
    ['MEMORY', 'USAGE', name],
  ]);
  throwErrors([type]);
  return { type, ttl, bytes };
}

export function Key({ name, onTreeChange }) {
  const [version, setVersion] = useState(0);
  const facts = useLoad(() => describe(name), [name]);
  const may = usePermissions({
    rename: ['RENAMENX', name, name],
    expire: ['EXPIRE', name, 1],
    remove: ['UNLINK', name],
  });
  const [dialog, open] = useDialog();
  const heading = useRef();
  useEffect(() => heading.current.focus(), []);
  const refresh = () => {
    facts.reload();
    setVersion(version + 1);
  };
  const showOther = (key) => {
    go({ key });
    onTreeChange();
  };

  return h(
    Card,
    { class: 'detail', 'aria-label': 'Selected key' },
    a({ class: 'back', href: hrefWith({ key: null }) }, '← Keys'),
    div(
      { class: 'card-head' },
      h2(
        { ref: heading, tabIndex: -1, class: 'mono key-name' },
        show(name, 1000) || '(empty name)',
      ),
      h(IconButton, { name: 'refresh', label: 'Reload', onClick: refresh }),
    ),
    h(Loaded, { from: facts }, ({ type, ttl, bytes }) =>
      type === 'none'
        ? h(
            Empty,
            { title: 'This key does not exist' },
            'It was deleted or has expired. Choose another one.',
          )
        : [
            div(
              { class: 'toolbar key-facts' },
              typeBadge(type),
              span(
                { class: 'muted grow' },
                [
                  bytes > 0 && size(bytes),
                  ttl >= 0 && `expires in ${duration(ttl)}`,
                  ttl === -1 && 'no expiry',
                ]
                  .filter(Boolean)
                  .join(' · '),
              ),
              div(
                { class: 'actions' },
                may.rename &&
                  button(
                    { class: 'small', onClick: () => open(Rename, { name, onDone: showOther }) },
                    'Rename',
                  ),
                may.expire &&
                  button(
                    { class: 'small', onClick: () => open(Expire, { name, ttl, onDone: refresh }) },
                    'Expire',
                  ),
                may.remove &&
                  button(
                    {
                      class: 'small danger',
                      onClick: () => open(Delete, { name, onDone: () => showOther(null) }),
                    },
                    'Delete',
                  ),
              ),
            ),
            TYPES.has(type)
              ? h(TYPES.get(type).view, { key: version, name, bytes, onChange: facts.reload })
              : h(
                  Empty,
                  { title: 'The console has no view for this type' },
                  'Read the value on the command line.',
                ),
          ],
    ),
    dialog,
  );
}

function Rename({ name, onDone, onClose }) {
  async function action(fields) {
    const target = readBytes(fields, 'target', name);
    if (target !== name && (await run('RENAMENX', name, target)) === 0)
      throw new Error('A key with this name exists. Choose another name.');
    onDone(target);
  }
  return h(
    FormDialog,
    { title: 'Rename the key', verb: 'Rename', action, onClose },
    h(BytesField, { label: 'New name', name: 'target', bytes: name }),
  );
}

function Expire({ name, ttl, onDone, onClose }) {
  const action = ({ seconds }) =>
    run(...(seconds ? ['EXPIRE', name, seconds] : ['PERSIST', name])).then(onDone);
  return h(
    FormDialog,
    { title: 'Set the expiry', verb: 'Save', action, onClose },
    h(Field, {
      label: 'Seconds from now; empty for no expiry',
      name: 'seconds',
      type: 'number',
      min: 1,
      defaultValue: ttl > 0 ? Math.ceil(ttl / 1000) : '',
    }),
  );
}

const Delete = ({ name, onDone, onClose }) =>
  h(
    FormDialog,
    {
      title: 'Delete the key',
      verb: 'Delete',
      danger: true,
      action: () => run('UNLINK', name).then(onDone),
      onClose,
    },
    p('This deletes ', mono(name), '. It cannot be undone.'),
  );
