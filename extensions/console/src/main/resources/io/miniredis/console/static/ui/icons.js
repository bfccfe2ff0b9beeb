// Line icons on a grid of 24 by 24.
import { tags } from '../core/dom.js';

const PATHS = {
  overview: 'M3 12h4l3-8 4 16 3-8h4',
  keys: 'M4 16a4 4 0 1 0 8 0 4 4 0 0 0-8 0M11 13l9-9M16 8l3 3',
  queues: 'M4 6h16M4 12h16M4 18h9M17 16l3 2-3 2',
  search: 'M4 11a7 7 0 1 0 14 0 7 7 0 0 0-14 0M16 16l5 5',
  terminal: 'M5 7l5 5-5 5M13 18h6',
  live: 'M11 12a1 1 0 1 0 2 0 1 1 0 0 0-2 0M8 8a6 6 0 0 0 0 8M16 8a6 6 0 0 1 0 8M5 5a10 10 0 0 0 0 14M19 5a10 10 0 0 1 0 14',
  user: 'M8 8a4 4 0 1 0 8 0 4 4 0 0 0-8 0M5 20a7 5 0 0 1 14 0',
  theme: 'M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10',
  leave: 'M10 4H5v16h5M10 12h10M16 8l4 4-4 4',
  branch: 'M3 7a2 2 0 0 1 2-2h4l2 3h8a2 2 0 0 1 2 2v7a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2z',
  refresh: 'M20 12a8 8 0 1 1-3-6.2M18 2v5h-5',
  edit: 'M4 20l1-4L16 5l3 3L8 19zM14 7l3 3',
  remove: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13',
  warning: 'M12 4l9 16H3zM12 10v4M12 17v.01',
  close: 'M6 6l12 12M18 6L6 18',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export const icon = (name) =>
  tags.svg(
    { class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': true },
    tags.path({ d: PATHS[name] }),
  );
