import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { tags } from '../core/dom.js';
import { clock, dateTime } from '../core/format.js';

const { div, h2, p, section, span } = tags;

// These colours have enough contrast in both themes.
const COLOURS = ['#6470f3', '#14a08f', '#e5484d'];
const AXIS = {
  stroke: '#7d8494',
  font: '11px Inter, system-ui, sans-serif',
  ticks: { show: false },
};
const SECONDS_PER_DAY = 86400;

function options({ series, format, height, fromZero, max }, onHover) {
  const spansDays = ({ scales: { x } }) => x.max - x.min > SECONDS_PER_DAY;
  const timeLabel = (plot, seconds) =>
    spansDays(plot) ? dateTime(seconds * 1000).slice(0, 16) : clock(seconds * 1000);
  return {
    width: 0,
    height,
    padding: [8, 20, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    hooks: { setCursor: [(plot) => onHover(plot.cursor.idx)] },
    scales: { y: fromZero ? { range: (_, __, highest) => [0, max ?? (highest * 1.15 || 1)] } : {} },
    axes: [
      {
        ...AXIS,
        size: 26,
        space: 110,
        grid: { show: false },
        values: (plot, ticks) => ticks.map((tick) => timeLabel(plot, tick)),
      },
      {
        ...AXIS,
        size: 56,
        space: 28,
        grid: { stroke: '#8882', width: 1 },
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [
      {},
      ...series.map((_, i) => ({
        stroke: COLOURS[i],
        fill: `${COLOURS[i]}1c`,
        width: 2,
        points: { show: (plot) => plot.data[0].length < 3 },
      })),
    ],
  };
}

/**
 * A line chart, headed by its last value or the value under the pointer.
 *
 * @param times milliseconds since the epoch
 * @param series each { name, values }; the first one is the headline
 */
export function Chart({ title, note, times, series, format, height = 130, fromZero = true, max }) {
  const element = useRef();
  const plot = useRef();
  const [hovered, setHovered] = useState(null);

  useLayoutEffect(() => {
    plot.current = new uPlot(
      options({ series, format, height, fromZero, max }, setHovered),
      [[], ...series.map(() => [])],
      element.current,
    );
    const resizing = new ResizeObserver(([{ contentRect }]) =>
      plot.current.setSize({ width: contentRect.width, height }),
    );
    resizing.observe(element.current);
    return () => {
      resizing.disconnect();
      plot.current.destroy();
    };
  }, []);
  useEffect(
    () =>
      plot.current.setData([
        times.map((time) => time / 1000),
        ...series.map(({ values }) => values),
      ]),
    [times],
  );

  const valueOf = ({ values }) => {
    const value = values[hovered ?? values.length - 1];
    return value == null ? '–' : format(value);
  };
  const legend = (each, i) =>
    span({ class: `legend series-${i}` }, `${each.name} ${valueOf(each)}`);
  return section(
    { class: 'chart' },
    h2(title),
    p(
      { class: 'chart-values' },
      series.length === 1 ? span({ class: 'figure' }, valueOf(series[0])) : series.map(legend),
      span({ class: 'muted' }, times[hovered] ? dateTime(times[hovered]) : note),
    ),
    div({
      ref: element,
      class: 'plot',
      style: { height: `${height}px` },
      role: 'img',
      'aria-label': `Chart: ${title}`,
    }),
  );
}
