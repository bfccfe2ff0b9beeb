// Builds Preact's elements with plain calls: div({ class: 'card' }, 'text'). The properties are optional.
// Children are always text or elements, so stored data never becomes markup.
import { h, isValidElement } from 'preact';

export { h };

const isProperties = (value) => value?.constructor === Object && !isValidElement(value);

export const tags = new Proxy(
  {},
  {
    get:
      (_, tag) =>
      (...children) =>
        isProperties(children[0]) ? h(tag, ...children) : h(tag, null, ...children),
  },
);

/** Makes a form's handler from a function that takes the form's fields by their names. */
export const onSubmit = (handle) => (event) => {
  event.preventDefault();
  handle(Object.fromEntries(new FormData(event.currentTarget)));
};
