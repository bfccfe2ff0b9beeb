// The way from a shortened value in a table to all of it.
import { isCut, show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { saveFile } from '../core/download.js';
import { Dialog } from './dialog.js';
import { mono, smallButton } from './parts.js';
import { Value } from './value.js';

const { button, div } = tags;

/** @param {{ value: Stored, onClose: () => void }} props */
export const Inspect = ({ value, onClose }) =>
  h(
    Dialog,
    { title: 'Value', database: null, wide: true, onClose },
    h(Value, { bytes: value }),
    !isCut(value) &&
      div(
        { class: 'actions end' },
        smallButton('Download', () => saveFile('value', 'bin', [value])),
      ),
  );

/**
 * Bytes in one line. If they are longer than `limit`, a click shows them in full.
 *
 * @type {(value: Scalar, limit: number, open: OpenDialog) => Child}
 */
export const expandable = (value, limit, open) =>
  typeof value !== 'number' && value.length > limit
    ? button(
        { class: 'plain mono', title: 'Show in full', onClick: () => open(Inspect, { value }) },
        show(value, limit),
      )
    : mono(value, limit);
