// The tree of keys beside the selected key.
import { useState } from 'preact/hooks';
import { h, tags } from '../core/dom.js';
import { DatabasePicker } from '../ui/database-picker.js';
import { Card, Empty, PageHead } from '../ui/parts.js';
import { Key } from './key.js';
import { NewKeyButton } from './new-key.js';
import { Tree } from './tree.js';

const { div } = tags;

/** @param {{ params: Params }} props */
export function Keys({ params }) {
  const [changes, setChanges] = useState(0);
  const name = params.key;
  const onTreeChange = () => setChanges((count) => count + 1);
  return [
    h(
      PageHead,
      { title: 'Keys' },
      h(DatabasePicker, { changes }),
      h(NewKeyButton, { key: params.db, prefix: params.prefix ?? '', onDone: onTreeChange }),
    ),
    div(
      { key: params.db, class: name === undefined ? 'split' : 'split has-detail' },
      h(Tree, { params, changes }),
      name === undefined ? h(NoKey) : h(Key, { key: name, name, onTreeChange }),
    ),
  ];
}

const NoKey = () =>
  h(
    Card,
    { class: 'detail' },
    h(Empty, { title: 'No key is selected' }, 'Open a branch, and choose a key to see its value.'),
  );
