// The tree of keys beside the selected key.
import { useState } from 'preact/hooks';
import { h, tags } from '../core/dom.js';
import { Card, DatabasePicker, Empty, PageHead } from '../ui/parts.js';
import { Key } from './key.js';
import { Tree } from './tree.js';

const { div } = tags;

export function Keys({ params }) {
  const [changes, setChanges] = useState(0);
  const hasKey = params.key !== undefined;
  return [
    h(PageHead, { title: 'Keys' }, h(DatabasePicker)),
    div(
      { class: hasKey ? 'split has-detail' : 'split' },
      h(Tree, { params, changes }),
      hasKey
        ? h(Key, { key: params.key, name: params.key, onTreeChange: () => setChanges(changes + 1) })
        : h(
            Card,
            { class: 'detail' },
            h(
              Empty,
              { title: 'No key is selected' },
              'Open a branch, and choose a key to see its value.',
            ),
          ),
    ),
  ];
}
