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

/**
 * @typedef {{ name?: string, values: (number | null)[] }} Series
 *
 * @typedef {object} ChartProps
 * @property {string} title
 * @property {Child} [note]
 * @property {number[]} times milliseconds since the epoch
 * @property {number[]} [marks] the times of events, which are drawn as dashed lines
 * @property {Series[]} series the first one is the headline
 * @property {(value: number) => string} format
 * @property {number} [height]
 * @property {boolean} [fromZero]
 * @property {number} [max]
 */

/** @type {(plot: uPlot, ticks: number[]) => string[]} */
function timeLabels(plot, ticks) {
  const { min, max } = plot.scales.x;
  const spansDays = (max ?? 0) - (min ?? 0) > SECONDS_PER_DAY;
  return ticks.map((seconds) =>
    spansDays ? dateTime(seconds * 1000).slice(0, 16) : clock(seconds * 1000),
  );
}

/** @type {(colour: string) => uPlot.Series} */
const line = (colour) => ({
  stroke: colour,
  fill: `${colour}1c`,
  width: 2,
  points: { show: (plot) => plot.data[0].length < 3 },
});

/** @type {(plot: uPlot, marks: number[]) => void} */
function drawMarks(plot, marks) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.strokeStyle = AXIS.stroke;
  ctx.lineWidth = 1.5 * devicePixelRatio;
  ctx.setLineDash([4 * devicePixelRatio]);
  ctx.beginPath();
  for (const time of marks) {
    const x = plot.valToPos(time / 1000, 'x', true);
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
  }
  ctx.stroke();
  ctx.restore();
}

/**
 * @param {Pick<ChartProps, 'series' | 'format' | 'fromZero' | 'max'> & { height: number }} props
 * @param {(index: number | null) => void} onHover
 * @param {{ current: number[] }} marks
 * @returns {uPlot.Options}
 */
function options({ series, format, height, fromZero, max }, onHover, marks) {
  return {
    width: 0,
    height,
    padding: [8, 20, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    hooks: {
      setCursor: [(plot) => onHover(plot.cursor.idx ?? null)],
      draw: [(plot) => drawMarks(plot, marks.current)],
    },
    scales: { y: fromZero ? { range: (_, __, highest) => [0, max ?? (highest * 1.15 || 1)] } : {} },
    axes: [
      { ...AXIS, size: 26, space: 110, grid: { show: false }, values: timeLabels },
      {
        ...AXIS,
        size: 56,
        space: 28,
        grid: { stroke: '#8882', width: 1 },
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [{}, ...series.map((_, i) => line(COLOURS[i]))],
  };
}

/**
 * A line chart, headed by its last value or the value under the pointer.
 *
 * @param {ChartProps} props
 */
export function Chart({
  title,
  note,
  times,
  marks = [],
  series,
  format,
  height = 130,
  fromZero = true,
  max,
}) {
  /** @type {preact.RefObject<HTMLDivElement>} */
  const element = useRef(null);
  /** @type {preact.RefObject<uPlot>} */
  const plot = useRef(null);
  const [hovered, setHovered] = useState(/** @type {number | null} */ (null));
  const latestMarks = useRef(marks);
  latestMarks.current = marks;

  useLayoutEffect(() => {
    if (!element.current) return;
    const settings = options({ series, format, height, fromZero, max }, setHovered, latestMarks);
    const created = new uPlot(settings, [[], ...series.map(() => [])], element.current);
    plot.current = created;
    const resizing = new ResizeObserver(([{ contentRect }]) =>
      created.setSize({ width: contentRect.width, height }),
    );
    resizing.observe(element.current);
    return () => {
      resizing.disconnect();
      created.destroy();
    };
  }, []);
  useEffect(() => {
    plot.current?.setData([
      times.map((time) => time / 1000),
      ...series.map(({ values }) => values),
    ]);
  }, [times]);

  /** @param {Series} series */
  const valueOf = ({ values }) => {
    const value = values[hovered ?? values.length - 1];
    return value == null ? '–' : format(value);
  };
  /** @type {(each: Series, i: number) => Child} */
  const legend = (each, i) =>
    span({ class: `legend series-${i}` }, `${each.name} ${valueOf(each)}`);
  return section(
    { class: 'chart' },
    h2(title),
    p(
      { class: 'chart-values' },
      series.length === 1 ? span({ class: 'figure' }, valueOf(series[0])) : series.map(legend),
      span(
        { class: 'muted' },
        hovered !== null && times[hovered] ? dateTime(times[hovered]) : note,
      ),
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
