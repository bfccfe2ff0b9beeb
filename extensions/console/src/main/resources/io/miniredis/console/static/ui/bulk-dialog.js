import { useEffect, useMemo, useState } from 'preact/hooks';
import { stream } from '../core/api.js';
import { h, tags } from '../core/dom.js';
import { count, plural } from '../core/format.js';
import { useLoad } from '../core/hooks.js';
import { FormDialog } from './dialog.js';
import { Problem } from './parts.js';

const { p } = tags;

/**
 * Changes all keys or jobs that a filter finds, after it has shown their number, and never more
 * than that.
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
  onDone,
  onClose,
}) {
  const [round, setRound] = useState(0);
  /** @type {Load<Streams['keys' | 'jobs']['event']>} */
  const found = useLoad(
    (signal, update) => stream(counting, { ...filter, countOnly: true }, signal, update),
    [filter, round],
  );
  const [progress, setProgress] = useState(/** @type {BulkProgress | null} */ (null));
  const abort = useMemo(() => new AbortController(), []);
  useEffect(() => () => abort.abort(), []);
  const total = !found.data ? 0 : 'count' in found.data ? found.data.count : found.data.keys;
  const counted = Boolean(found.data?.complete);

  async function action() {
    const { changed, failed, error, stopped } = await stream(
      changing,
      { ...filter, limit: total },
      abort.signal,
      setProgress,
    ).finally(onDone);
    if (failed || stopped) countAgain();
    if (failed) throw new Error(`${count(changed)} done, ${count(failed)} refused: ${error}`);
    if (stopped)
      throw new Error(
        `${count(changed)} done. More ${noun}s match now than were counted, so the rest needs your confirmation.`,
      );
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
    p(
      { class: 'figure', role: 'status' },
      progress ? `${count(progress.changed)} of ${count(total)}` : plural(total, noun),
    ),
    h(Problem, { error: found.error }),
  );
}
