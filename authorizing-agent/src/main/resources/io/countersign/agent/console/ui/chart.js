// Bar charts over time. Labels are ordinary text, so they keep their size on a phone.
import { h, s } from './dom.js';

/** @typedef {{label: string, tone: string, values: number[]}} Series */

/**
 * Stacks the series on each other. The caller also offers the values as a table.
 * @param {string} summary says what the chart shows, for screen readers
 * @param {string[]} times labels the columns
 * @param {Series[]} series
 * @param {(value: number) => string} format
 * @param {(column: number) => string} describe gives a column's tooltip
 */
export function barChart(summary, times, series, format, describe) {
  const sums = times.map((_, column) => series.reduce((sum, { values }) => sum + values[column], 0));
  const most = Math.max(2, ...sums);
  const unit = 10 ** Math.floor(Math.log10(most));
  const top = unit * ([2, 3, 4, 6, 8].find((factor) => factor * unit >= most && (factor * unit) % 2 === 0) ?? 10);
  const width = Math.max(times.length, 30);
  const columns = times.map((_, column) => {
    let y = top;
    return sums[column] > 0 && s('g', {}, s('title', {}, describe(column)), series.map(({ tone, values }) =>
      s('rect', { class: tone, x: ((column + 0.5) * width) / times.length - 0.4, y: (y -= values[column]), width: 0.8, height: values[column] })));
  });
  return h('figure', { class: 'chart small muted' },
    h('div', { class: 'scale', 'aria-hidden': true }, [top, top / 2, 0].map((value) => h('span', {}, format(value)))),
    s('svg', { viewBox: `0 0 ${width} ${top}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': summary },
      s('path', { d: [0, top / 2, top].map((y) => `M0 ${y}H${width}`).join('') }), columns),
    h('div', { class: 'row between', 'aria-hidden': true },
      [...new Set([0, times.length >> 1, times.length - 1])].map((column) => h('span', {}, times[column]))),
    h('figcaption', { class: 'row' }, series.map(({ label, tone }) => h('span', { class: `key ${tone}` }, label))));
}
