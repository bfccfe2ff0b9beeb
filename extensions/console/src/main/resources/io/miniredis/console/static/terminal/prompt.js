// The input of the command line: a combo box with completion and a history.
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, run } from '../core/api.js';
import { onSubmit, tags } from '../core/dom.js';
import { useLoad } from '../core/hooks.js';
import { hasSecrets } from './cli.js';
import { complete, toCatalogue } from './completion.js';

const { div, form, input, li, p, span, ul } = tags;

async function loadCatalogue() {
  const [isAllowed] = await call('may', { commands: [['COMMAND', 'DOCS']] });
  return isAllowed ? toCatalogue(await run('COMMAND', 'DOCS')) : [];
}

export function Prompt({ onEnter }) {
  const { data: catalogue = [] } = useLoad(loadCatalogue, []);
  const [{ line, isOpen, active, back }, setState] = useState({
    line: '',
    isOpen: false,
    active: 0,
    back: 0,
  });
  const history = useRef([]);
  const field = useRef();
  useEffect(() => field.current.focus(), []);

  const { command, suggestions: all } = complete(catalogue, line);
  const suggestions = isOpen ? all : [];
  const setLine = (text, more) =>
    setState({ line: text, isOpen: false, active: 0, back: 0, ...more });

  function move(step) {
    if (suggestions.length)
      return setLine(line, {
        isOpen: true,
        active: (active + step + suggestions.length) % suggestions.length,
      });
    const steps = Math.max(0, Math.min(history.current.length, back - step));
    setLine(steps ? history.current.at(-steps) : '', { back: steps });
  }

  function onKeyDown(event) {
    if (event.key === 'ArrowUp') move(-1);
    else if (event.key === 'ArrowDown') move(1);
    else if (event.key === 'Escape') setLine(line);
    else if (event.key === 'Tab' && !event.shiftKey && suggestions.length)
      setLine(suggestions[active].line);
    else return;
    event.preventDefault();
  }

  function submit({ line: entered }) {
    if (!entered.trim()) return;
    if (!hasSecrets(entered)) history.current.push(entered);
    field.current.value = '';
    setLine('');
    onEnter(entered);
  }

  const suggestion = ({ title, summary, line: completed }, i) =>
    li(
      {
        id: `suggestion-${i}`,
        role: 'option',
        'aria-selected': i === active,
        onMouseDown: (event) => {
          event.preventDefault(); // keeps the focus in the field
          setLine(completed);
        },
      },
      span({ class: 'mono' }, title),
      span({ class: 'muted' }, summary),
    );

  return form(
    { class: 'prompt', onSubmit: onSubmit(submit) },
    ul(
      {
        id: 'suggestions',
        role: 'listbox',
        'aria-label': 'Completions',
        hidden: suggestions.length === 0,
      },
      suggestions.map(suggestion),
    ),
    div(
      { class: 'prompt-line' },
      input({
        ref: field,
        name: 'line',
        class: 'mono',
        value: line,
        onKeyDown,
        onInput: ({ target }) => setLine(target.value, { isOpen: true }),
        spellcheck: false,
        autocapitalize: 'off',
        autocomplete: 'off',
        role: 'combobox',
        'aria-label': 'Command',
        'aria-autocomplete': 'list',
        'aria-controls': 'suggestions',
        'aria-describedby': 'usage',
        'aria-expanded': suggestions.length > 0,
        'aria-activedescendant': suggestions.length ? `suggestion-${active}` : null,
      }),
    ),
    p(
      { id: 'usage', class: 'muted' },
      command && [
        span({ class: 'mono' }, `${command.name} ${command.usage}`),
        ` · ${command.summary}`,
      ],
    ),
  );
}
