// The types of values, by the names that TYPE replies.
import { h } from '../core/dom.js';
import { Badge } from '../ui/parts.js';
import { collection, HASH, LIST, SET, SORTED_SET } from './collections.js';
import { JsonDocument, StringValue } from './documents.js';
import { Stream } from './stream.js';
import { described, QueueLink, TimeSeries } from './summaries.js';

/** @type {Map<string, { title: string, tone?: string, view: Component<ValueViewProps> }>} */
export const TYPES = new Map([
  ['string', { title: 'string', tone: 'info', view: StringValue }],
  ['hash', { title: 'hash', tone: 'good', view: collection(HASH) }],
  ['list', { title: 'list', tone: 'warn', view: collection(LIST) }],
  ['set', { title: 'set', tone: 'violet', view: collection(SET) }],
  ['zset', { title: 'zset', tone: 'violet', view: collection(SORTED_SET) }],
  ['stream', { title: 'stream', tone: 'warn', view: Stream }],
  ['queue', { title: 'queue', tone: 'bad', view: QueueLink }],
  ['ReJSON-RL', { title: 'JSON', tone: 'good', view: JsonDocument }],
  ['TSDB-TYPE', { title: 'series', tone: 'info', view: TimeSeries }],
  ['array', { title: 'array', view: described('ARINFO', (key) => ['ARGETRANGE', key, 0, 99]) }],
  [
    'vectorset',
    { title: 'vectors', view: described('VINFO', (key) => ['VRANGE', key, '-', '+', 100]) },
  ],
  ['MBbloom--', { title: 'bloom', view: described('BF.INFO') }],
  ['MBbloomCF', { title: 'cuckoo', view: described('CF.INFO') }],
  ['CMSk-TYPE', { title: 'sketch', view: described('CMS.INFO') }],
  ['TopK-TYPE', { title: 'top-k', view: described('TOPK.INFO', (key) => ['TOPK.LIST', key]) }],
  ['TDIS-TYPE', { title: 't-digest', view: described('TDIGEST.INFO') }],
]);

/** @param {string} type */
export const typeBadge = (type) =>
  h(
    Badge,
    { tone: `type ${TYPES.get(type)?.tone ?? ''}` },
    TYPES.get(type)?.title ?? (type || 'key'),
  );
