import { tags } from '../core/dom.js';

const { div, table, tbody, td, th, thead, tr, span } = tags;

/**
 * A table that scrolls sideways where it does not fit.
 *
 * @param columns each { title, cell, class }, or false. `cell` makes the content from a row and its index
 */
export function Table({ label, columns, rows }) {
  const shown = columns.filter(Boolean);
  const heading = (column) =>
    column.class === 'controls' ? span({ class: 'unseen' }, column.title) : column.title;
  return div(
    { class: 'table', tabIndex: 0, role: 'group', 'aria-label': label },
    table(
      thead(tr(shown.map((column) => th({ scope: 'col', class: column.class }, heading(column))))),
      tbody(
        rows.map((row, i) =>
          tr(shown.map((column) => td({ class: column.class }, column.cell(row, i)))),
        ),
      ),
    ),
  );
}

export const column = (title, cell, look) => ({ title, cell, class: look });

/** A column that a phone leaves out. */
export const minor = (other) => ({ ...other, class: `${other.class} minor` });

export const numberColumn = (title, cell) => column(title, cell, 'number');
