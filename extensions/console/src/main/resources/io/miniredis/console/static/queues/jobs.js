// The jobs of one state. Reading them takes none.
import { useState } from 'preact/hooks';
import { run, runAll, stream } from '../core/api.js';
import { isCut, show, startOf, toPattern } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, duration, moment, plural } from '../core/format.js';
import { useLoad, usePermissions } from '../core/hooks.js';
import { go, hrefWith } from '../core/router.js';
import { BulkDialog } from '../ui/bulk-dialog.js';
import { useDialog } from '../ui/dialog.js';
import { Card, Empty, IconButton, Loaded, mono, SearchBox } from '../ui/parts.js';
import { column, minor, numberColumn, Table } from '../ui/table.js';
import { ACTIONS, actionsFor, Job } from './job.js';
import { stateBadge } from './figures.js';

const { a, button, div, p, progress, span } = tags;

const PAGE = 25;
const MAX_SORTED_JOBS = 2000; // Q.PEEK sorts all delayed and leased jobs in one step

async function scan(filter, signal, update) {
  const { count: total, ids } = await stream('jobs', filter, signal, (found) =>
    update({ total: found.count, jobs: [] }),
  );
  const jobs = await runAll(...ids.map((id) => ['Q.JOB', filter.key, id]));
  return { total, jobs: jobs.filter(Boolean), complete: true };
}

/** Lists a page in the queue's order if that is cheap, and otherwise the first findings of a scan. */
async function loadJobs({ filter, search, start, info }, signal, update) {
  const { key, state } = filter;
  const isTimed = state === 'delayed' || state === 'leased';
  if (search || (isTimed && info.delayed + info.leased > MAX_SORTED_JOBS)) {
    const [found, withId] = await Promise.all([
      scan(filter, signal, update),
      search && run('Q.JOB', key, search),
    ]);
    return { ...found, withId };
  }
  const jobs = await run('Q.PEEK', key, 'STATE', state, start, PAGE + 1);
  return { jobs: jobs.slice(0, PAGE), hasNext: jobs.length > PAGE, complete: true };
}

const jobLink = ({ id }) =>
  isCut(id) ? mono(id, 40) : a({ href: hrefWith({ job: id }) }, mono(id, 40));

function columns(state) {
  const content = (job) => [
    job.payload === null
      ? stateBadge(job.state)
      : a(
          { class: 'content', href: hrefWith({ job: startOf(job.id) }) },
          mono(job.payload || '(empty)', 110),
        ),
    job.error && div({ class: 'jobs-dead' }, show(job.error, 110)),
    job.progress !== undefined &&
      div(
        progress({ value: job.progress, max: 100, 'aria-label': 'Progress' }),
        ` ${job.progress} %`,
      ),
  ];
  return [
    column('Id', jobLink, 'unbroken'),
    column(state === 'finished' ? 'Outcome' : 'Payload', content, 'wide'),
    state === 'leased' && minor(column('Consumer', (job) => mono(job.consumer ?? ''), 'unbroken')),
    minor(numberColumn('Deliveries', (job) => job.deliveries)),
    state === 'delayed' &&
      numberColumn('Ready in', (job) => (job['due-in'] < 0 ? '–' : duration(job['due-in']))),
    ['ready', 'dead'].includes(state) && minor(numberColumn('Enqueued', (job) => moment(job.put))),
    state === 'finished' && numberColumn('Finished', (job) => moment(job.finished)),
  ];
}

export function Jobs({ name, state, search, selected, info, onChange }) {
  const filter = { key: name, state, pattern: toPattern(search) };
  const [paging, setPaging] = useState({});
  const start = paging.state === state ? paging.start : 0;
  const list = useLoad(
    (signal, update) => loadJobs({ filter, search, start, info }, signal, update),
    [filter, start, !search && info[state] > 0],
  );
  const may = usePermissions(
    Object.fromEntries(ACTIONS.map(({ action, command }) => [action, command(name, '1')])),
  );
  const [dialog, open] = useDialog();

  const refresh = () => {
    list.reload();
    onChange();
  };
  const bulkButton = ({ action, verb, allVerb, danger }) =>
    may[action] &&
    button(
      {
        class: danger ? 'small danger' : 'small',
        onClick: () =>
          open(BulkDialog, {
            title: allVerb,
            verb,
            danger,
            noun: 'job',
            counting: 'jobs',
            changing: 'change-jobs',
            filter: { ...filter, action },
            onDone: refresh,
            description: [
              `This applies to all ${state} jobs of `,
              mono(name),
              search && [' that match ', mono(search)],
              '.',
            ],
          }),
      },
      allVerb,
    );
  const turn = (title, by) =>
    button({ class: 'small', onClick: () => setPaging({ state, start: start + by }) }, title);

  return h(
    Card,
    { 'aria-label': 'Jobs' },
    div(
      { class: 'toolbar' },
      h(SearchBox, {
        label: 'Search jobs',
        placeholder: 'Id, payload or error',
        value: search,
        onSearch: (text) => go({ q: text }),
      }),
      div(
        { class: 'actions' },
        list.data?.jobs.length > 0 &&
          actionsFor({ state, origin: list.data.jobs[0].origin }).map(bulkButton),
        h(IconButton, { name: 'refresh', label: 'Reload', onClick: refresh }),
      ),
    ),
    h(Loaded, { from: list }, ({ jobs, total, complete, hasNext, withId }) => [
      withId &&
        p(
          { class: 'notice' },
          'The job with this id is ',
          stateBadge(withId.state),
          ': ',
          jobLink(withId),
        ),
      total !== undefined &&
        p(
          { class: 'muted', role: 'status', 'aria-busy': !complete },
          plural(total, 'job'),
          !complete && ' · searching…',
          complete && total > jobs.length && span(` · ${count(jobs.length)} are shown`),
        ),
      jobs.length > 0 &&
        h(Table, { label: `The ${state} jobs`, rows: jobs, columns: columns(state) }),
      jobs.length === 0 &&
        complete &&
        h(
          Empty,
          { title: `No ${state} jobs${search ? ' match' : ''}` },
          search ? 'Change the search, or try another state.' : 'Try another state.',
        ),
      (start > 0 || hasNext) &&
        div(
          { class: 'actions end' },
          start > 0 && turn('Previous page', -PAGE),
          hasNext && turn('Next page', PAGE),
        ),
    ]),
    selected !== undefined &&
      h(Job, { name, id: selected, may, onChange: refresh, onClose: () => go({ job: null }) }),
    dialog,
  );
}
