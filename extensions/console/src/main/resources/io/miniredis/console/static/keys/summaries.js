// The types that the console shows without editing them.
import { run, runAll } from '../core/api.js';
import { show } from '../core/bytes.js';
import { h, tags } from '../core/dom.js';
import { count, dateTime, duration, precise } from '../core/format.js';
import { hrefInDatabase } from '../core/router.js';
import { Chart } from '../ui/chart.js';
import { expandable } from '../ui/inspect.js';
import { Empty, Facts, Loaded } from '../ui/parts.js';
import { column, Table } from '../ui/table.js';
import { useValueLoad } from './value-load.js';

const { a } = tags;

const MAX_POINTS = 500;

/** @param {Bytes} name */
async function loadSeries(name) {
  const info = await run('TS.INFO', name);
  const bucket =
    info.totalSamples > MAX_POINTS
      ? Math.ceil((info.lastTimestamp - info.firstTimestamp) / MAX_POINTS)
      : 0;
  const points = await run(
    'TS.RANGE',
    name,
    '-',
    '+',
    ...(bucket ? ['AGGREGATION', 'avg', bucket] : []),
  );
  return {
    info,
    bucket,
    times: points.map(([time]) => time),
    values: points.map(([, value]) => (Number.isFinite(+value) ? +value : null)),
  };
}

/** @param {ValueViewProps} props */
export function TimeSeries({ name }) {
  const series = useValueLoad(() => loadSeries(name), [name]);
  return h(Loaded, { from: series }, ({ info, bucket, times, values }) => [
    h(Chart, {
      title: bucket ? `Mean value of ${duration(bucket)}` : 'Value',
      times,
      series: [{ values }],
      format: precise,
      height: 260,
      fromZero: false,
    }),
    h(Facts, { facts: seriesFacts(info) }),
  ]);
}

/** @param {SeriesInfo} info */
function seriesFacts(info) {
  const labels = Object.entries(info.labels).map((label) => show(label.join('=')));
  return {
    Samples: count(info.totalSamples),
    First: info.totalSamples > 0 && dateTime(info.firstTimestamp),
    Last: info.totalSamples > 0 && dateTime(info.lastTimestamp),
    Retention: info.retentionTime ? duration(info.retentionTime) : 'forever',
    Labels: labels.join(', ') || null,
  };
}

/** @param {ValueViewProps} props */
export const QueueLink = ({ name }) =>
  h(
    Empty,
    { title: 'This key is a queue' },
    a({ href: hrefInDatabase('queues', { queue: name }) }, 'See its jobs'),
  );

/**
 * The view of a type that has a command for its facts, and perhaps one for its first elements.
 *
 * @param {FactsCommand} infoCommand
 * @param {(key: Bytes) => [ElementsCommand, ...(Bytes | number)[]]} [elementsCommand]
 * @returns {Component<ValueViewProps>}
 */
export const described = (infoCommand, elementsCommand) =>
  function Described({ name, open }) {
    const replies = useValueLoad(
      () => runAll([infoCommand, name], ...(elementsCommand ? [elementsCommand(name)] : [])),
      [name],
    );
    return h(Loaded, { from: replies }, ([info, elements]) => {
      const facts = Object.entries(info).map(([fact, value]) => [fact, show(value ?? '–')]);
      return [
        h(Facts, { facts: Object.fromEntries(facts) }),
        elements && h(FirstElements, { elements, open }),
      ];
    });
  };

/** @param {{ elements: (Stored | null)[], open: OpenDialog }} props */
const FirstElements = ({ elements, open }) =>
  h(Table, {
    label: 'First elements',
    rows: elements.filter((element) => element !== null),
    columns: [column('First elements', (element) => expandable(element, 300, open))],
  });
