// State that outlives a component.
import { useLayoutEffect, useState } from 'preact/hooks';

/**
 * @template {object} T
 * @param {T} value
 */
export function createStore(value) {
  return {
    value,
    /** @type {Set<(value: T) => void>} */
    listeners: new Set(),
    /** @param {Partial<T>} changes */
    update(changes) {
      this.value = { ...this.value, ...changes };
      this.listeners.forEach((listener) => listener(this.value));
    },
  };
}

/**
 * The value of a store. The component is rendered again when it changes.
 *
 * @template T
 * @param {{ value: T, listeners: Set<(value: T) => void> }} store
 */
export function useStore(store) {
  const [, setValue] = useState(store.value);
  useLayoutEffect(() => {
    store.listeners.add(setValue);
    return () => {
      store.listeners.delete(setValue);
    };
  }, [store]);
  return store.value;
}
