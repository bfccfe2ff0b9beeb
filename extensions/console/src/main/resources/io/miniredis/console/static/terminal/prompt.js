// The input of the command line: a combo box with completion and a history.
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, run } from '../core/api.js';
import { h, onSubmit, tags } from '../core/dom.js';
import { useLoad } from '../core/hooks.js';
import { hasSecrets } from './cli.js';
import { complete, toCatalogue } from './completion.js';

/** @import { KnownCommand, Suggestion } from './completion.js' */

const { div, form, input, li, p, span, ul } = tags;

async function loadCatalogue() {
  const [isAllowed] = await call('may', { commands: [['COMMAND', 'DOCS']] });
  return isAllowed ? toCatalogue(await run('COMMAND', 'DOCS')) : [];
}

/** @param {{ prompt: string, onEnter: (line: string) => void }} props */
export function Prompt({ prompt, onEnter }) {
  const { data: catalogue = [] } = useLoad(loadCatalogue, []);
  const [{ line, isOpen, active, back }, setState] = useState({
    line: '',
    isOpen: false,
    active: 0,
    back: 0,
  });
  const history = useRef(/** @type {string[]} */ ([]));
  /** @type {preact.RefObject<HTMLInputElement>} */
  const field = useRef(null);
  useEffect(() => field.current?.focus(), []);

  const { command, suggestions: all } = complete(catalogue, line);
  const suggestions = isOpen ? all : [];
  /** @type {(text: string, more?: { isOpen?: boolean, active?: number, back?: number }) => void} */
  const setLine = (text, more) =>
    setState({ line: text, isOpen: false, active: 0, back: 0, ...more });

  /** @param {-1 | 1} step */
  function move(step) {
    if (suggestions.length)
      return setLine(line, {
        isOpen: true,
        active: (active + step + suggestions.length) % suggestions.length,
      });
    const steps = Math.max(0, Math.min(history.current.length, back - step));
    setLine(history.current[history.current.length - steps] ?? '', { back: steps });
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (event.key === 'ArrowUp') move(-1);
    else if (event.key === 'ArrowDown') move(1);
    else if (event.key === 'Escape') setLine(line);
    else if (event.key === 'Tab' && !event.shiftKey && suggestions.length)
      setLine(suggestions[active].line);
    else return;
    event.preventDefault();
  }

  /** @param {Fields} fields */
  function submit({ line: entered }) {
    if (!entered.trim()) return;
    if (!hasSecrets(entered)) history.current.push(entered);
    if (field.current) field.current.value = '';
    setLine('');
    onEnter(entered);
  }

  return form(
    { class: 'prompt', onSubmit: onSubmit(submit) },
    h(Suggestions, { suggestions, active, onChoose: setLine }),
    div(
      { class: 'prompt-line' },
      span({ id: 'prompt', class: 'mono cli-prompt' }, prompt),
      input({
        ref: field,
        name: 'line',
        class: 'mono',
        value: line,
        onKeyDown,
        onInput: ({ currentTarget }) => setLine(currentTarget.value, { isOpen: true }),
        spellcheck: false,
        autocapitalize: 'off',
        autocomplete: 'off',
        role: 'combobox',
        'aria-label': 'Command',
        'aria-autocomplete': 'list',
        'aria-controls': 'suggestions',
        'aria-describedby': 'prompt usage',
        'aria-expanded': suggestions.length > 0,
        'aria-activedescendant': suggestions.length ? `suggestion-${active}` : undefined,
      }),
    ),
    p({ id: 'usage', class: 'muted' }, command && h(Usage, command)),
  );
}

/** @param {KnownCommand} props */
const Usage = ({ name, usage, summary }) => [
  span({ class: 'mono' }, `${name} ${usage}`),
  summary && ` · ${summary}`,
];

/**
 * @param {{ suggestions: Suggestion[], active: number, onChoose: (line: string) => void }} props
 */
function Suggestions({ suggestions, active, onChoose }) {
  const options = suggestions.map(({ title, summary, line }, i) => {
    /** @param {MouseEvent} event */
    const onMouseDown = (event) => {
      event.preventDefault(); // keeps the focus in the field
      onChoose(line);
    };
    return li(
      { id: `suggestion-${i}`, role: 'option', 'aria-selected': i === active, onMouseDown },
      span({ class: 'mono' }, title),
      span({ class: 'muted' }, summary),
    );
  });
  const hidden = options.length === 0;
  return ul({ id: 'suggestions', role: 'listbox', 'aria-label': 'Completions', hidden }, options);
}
