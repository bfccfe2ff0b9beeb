import { useEffect, useMemo, useState } from 'preact/hooks';
import { stream } from '../core/api.js';
import { h, tags } from '../core/dom.js';
import { count, plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { currentDatabase } from '../core/router.js';
import { FormDialog } from './dialog.js';
import { Facts, MissingShards, mono, Problem } from './parts.js';

const { li, p, ul } = tags;

/**
 * Changes all keys or jobs that a filter finds, after it has shown their number and the first
 * names. It never changes more than that number, and if it has shown all names, no other one.
 * Closing it stops the change.
 *
 * @param {{
 *   title: string,
 *   verb: string,
 *   noun: string,
 *   danger?: boolean,
 *   counting: 'keys' | 'jobs',
 *   changing: 'delete-keys' | 'change-jobs',
 *   filter: KeyFilter | JobFilter,
 *   description: Child,
 *   facts: Record<string, Child>,
 *   onDone: () => void,
 *   onClose: () => void,
 * }} props `counting` and `changing` name the two streams, which take the same `filter`
 */
export function BulkDialog({
  title,
  verb,
  noun,
  danger,
  counting,
  changing,
  filter,
  description,
  facts,
  onDone,
  onClose,
}) {
  const [round, setRound] = useState(0);
  /** @type {Load<Streams['keys' | 'jobs']['event']>} */
  const found = useLoad(
    (signal, update) =>
      stream(counting, { ...filter, countOnly: true, flat: true }, signal, update),
    [filter, round],
  );
  const [progress, setProgress] = useState(/** @type {BulkProgress | null} */ (null));
  const abort = useMemo(() => new AbortController(), []);
  useEffect(() => () => abort.abort(), []);
  const total = !found.data ? 0 : 'count' in found.data ? found.data.count : found.data.keys;
  const names = found.data ? namesOf(found.data) : [];
  const counted = Boolean(found.data?.complete);

  async function action() {
    const { changed, failed, error, stopped, missing } = await stream(
      changing,
      { ...filter, limit: total, only: names.length === total ? names : undefined },
      abort.signal,
      setProgress,
    ).finally(onDone);
    if (failed || stopped || missing.length > 0) countAgain();
    if (failed) throw new Error(`${count(changed)} done, ${count(failed)} refused: ${error}`);
    if (missing.length > 0) throw new Error(`${count(changed)} done, but not on every shard.`);
    if (stopped)
      throw new Error(
        `${count(changed)} done. Other ${noun}s match now than were shown, so the rest needs your confirmation.`,
      );
    // A key that has expired meanwhile is as good as deleted.
    if (changed < total && changing === 'change-jobs') {
      countAgain();
      throw new Error(
        `${count(changed)} of ${count(total)} done. The others have changed their state meanwhile, or their queue takes no jobs.`,
      );
    }
  }

  function countAgain() {
    setProgress(null);
    setRound(round + 1);
  }

  return h(
    FormDialog,
    {
      title,
      danger,
      action,
      onClose,
      ready: counted && total > 0,
      verb: counted ? `${verb} ${plural(total, noun)}` : 'Counting…',
    },
    p(description),
    h(Facts, { facts: { Database: currentDatabase(), ...facts } }),
    p(
      { class: 'figure', role: 'status' },
      progress ? `${count(progress.changed)} of ${count(total)}` : plural(total, noun),
    ),
    h(Names, { names, total }),
    h(MissingShards, { missing: found.data?.missing }),
    h(Problem, { error: found.error }),
  );
}

/** @param {Streams['keys' | 'jobs']['event']} found */
const namesOf = (found) =>
  'ids' in found
    ? found.ids
    : found.rows.filter(({ kind }) => kind === 'key').map(({ name }) => name);

/** @param {{ names: Bytes[], total: number }} props */
export const Names = ({ names, total }) =>
  names.length > 0 &&
  ul(
    { class: 'code names', tabIndex: 0, 'aria-label': 'Names' },
    names.map((name) => li(mono(name))),
    total > names.length && li({ class: 'muted' }, `and ${count(total - names.length)} more`),
  );
