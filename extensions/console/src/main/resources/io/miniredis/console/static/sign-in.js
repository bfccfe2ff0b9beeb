import { signIn } from './core/api.js';
import { toBytes, toText } from './core/bytes.js';
import { h, onSubmit, tags } from './core/dom.js';
import { useAction } from './core/hooks.js';
import { Field, Problem } from './ui/parts.js';

const { button, form, h1, img, main, p } = tags;

/** @param {Fields} fields */
const submit = ({ user, password }) => signIn(toBytes(user || 'default'), toBytes(password));

/** @param {{ user: Bytes }} props the user whose sign-in has ended, if any */
export function SignIn({ user }) {
  const attempt = useAction(submit);
  return main(
    { class: 'sign-in' },
    form(
      { class: 'card', onSubmit: onSubmit(attempt.run) },
      img({ src: 'static/logo.svg', alt: '' }),
      h1('Sign in to Mini-Redis'),
      p(
        { class: 'muted' },
        user
          ? 'Your sign-in has ended. Sign in again to continue where you were.'
          : 'The console shows and allows what your ACL user may do.',
      ),
      h(Field, {
        label: 'User',
        name: 'user',
        placeholder: 'default',
        defaultValue: toText(user) ?? '',
        autocomplete: 'username',
      }),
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
