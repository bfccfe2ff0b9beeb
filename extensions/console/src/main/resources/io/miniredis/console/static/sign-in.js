import { signIn } from './core/api.js';
import { toBytes } from './core/bytes.js';
import { h, onSubmit, tags } from './core/dom.js';
import { useAction } from './core/hooks.js';
import { Field, Problem } from './ui/parts.js';

const { button, form, h1, img, main, p } = tags;

/** @param {Fields} fields */
const submit = ({ user, password }) => signIn(toBytes(user || 'default'), toBytes(password));

export function SignIn() {
  const attempt = useAction(submit);
  return main(
    { class: 'sign-in' },
    form(
      { class: 'card', onSubmit: onSubmit(attempt.run) },
      img({ src: 'static/logo.svg', alt: '' }),
      h1('Sign in to Mini-Redis'),
      p({ class: 'muted' }, 'The console shows and allows what your ACL user may do.'),
      h(Field, { label: 'User', name: 'user', placeholder: 'default', autocomplete: 'username' }),
      h(Field, {
        label: 'Password',
        name: 'password',
        type: 'password',
        autocomplete: 'current-password',
      }),
      h(Problem, { error: attempt.error }),
      button({ class: 'primary' }, 'Sign in'),
    ),
  );
}
