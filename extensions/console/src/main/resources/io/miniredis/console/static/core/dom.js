// Builds Preact's elements with plain calls: div({ class: 'card' }, 'text'). Props are optional.
// Children are always text or elements, so stored data never becomes markup.
import { createElement, isValidElement } from 'preact';

export const h = /** @type {CreateElement} */ (createElement);

/**
 * @param {object | Child} value
 * @returns {value is preact.JSX.HTMLAttributes}
 */
const isProps = (value) => value?.constructor === Object && !isValidElement(value);

/** @type {(tag: string) => (...args: (object | Child)[]) => Child} */
const factory =
  (tag) =>
  (...args) =>
    isProps(args[0])
      ? createElement(tag, args[0], ...args.slice(1))
      : createElement(tag, null, ...args);

export const tags = /** @type {Tags} */ (new Proxy({}, { get: (_, tag) => factory(String(tag)) }));

/**
 * Makes a form's handler from a function that takes the form's fields, all of which are text.
 *
 * @param {(fields: Fields) => void} handle
 * @returns {preact.JSX.SubmitEventHandler<HTMLFormElement>}
 */
export const onSubmit = (handle) => (event) => {
  event.preventDefault();
  handle(/** @type {Fields} */ (Object.fromEntries(new FormData(event.currentTarget))));
};
