import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { h, onSubmit, tags } from '../core/dom.js';
import { useAction } from '../core/hooks.js';
import { IconButton, Problem } from './parts.js';

const { button, dialog, div, form, h2 } = tags;

/** Returns the open dialog, if any, and a function that opens a component as one. The component gets `onClose`. */
export function useDialog() {
  const [current, setCurrent] = useState(null);
  return [
    current && h(current.component, { ...current.props, onClose: () => setCurrent(null) }),
    (component, props) => setCurrent({ component, props }),
  ];
}

/** A modal dialog. The browser keeps the focus inside, and closes it on Escape. */
export function Dialog({ title, wide, onClose, children }) {
  const element = useRef();
  useLayoutEffect(() => {
    const node = element.current;
    node.showModal();
    node.querySelector('input, textarea')?.focus();
    return () => node.close(); // returns the focus
  }, []);
  return dialog(
    { ref: element, class: wide && 'wide', 'aria-label': title, onCancel: onClose },
    div(
      { class: 'card-head' },
      h2(title),
      h(IconButton, { name: 'close', label: 'Close', onClick: onClose }),
    ),
    children,
  );
}

/** A dialog that passes its fields to `action`. It closes on success, and keeps the input after an error. */
export function FormDialog({ title, verb, danger, ready = true, action, onClose, children }) {
  const submit = useAction(async (fields) => {
    await action(fields);
    onClose();
  });
  return h(
    Dialog,
    { title, onClose },
    form(
      { class: 'stack', onSubmit: onSubmit(submit.run) },
      children,
      h(Problem, { error: submit.error }),
      div(
        { class: 'actions end' },
        button({ type: 'button', onClick: onClose }, 'Back'),
        button(
          {
            class: danger ? 'primary danger' : 'primary',
            disabled: !ready,
            'aria-busy': submit.busy,
          },
          verb,
        ),
      ),
    ),
  );
}
