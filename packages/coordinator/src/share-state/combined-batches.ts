/**
 * Merges new batches of record states into the known ones. If both describe a record, the higher delivery count wins,
 * then the higher state: that is the later update, regardless of the order of arrival.
 *
 * Kafka does the same, but does not merge neighbours that have become equal. Both can read both forms.
 */
import type { ShareStateBatch } from "./share-state-store.ts";

/**
 * `known`: a result of this function; `changes`: batches as received. The result is sorted and does not overlap, equal
 * neighbours are merged, and nothing is before `startOffset`.
 */
export function mergeShareStateBatches(
  known: readonly ShareStateBatch[],
  changes: readonly ShareStateBatch[],
  startOffset: number,
): readonly ShareStateBatch[] {
  const kept = united(known, inOrder(changes)).filter(({ last }) => last >= startOffset);
  const [first] = kept;
  if (first !== undefined && first.first < startOffset) kept[0] = { ...first, first: startOffset };
  return kept;
}

/** Merge sort: sorts each half, then combines both. */
function inOrder(batches: readonly ShareStateBatch[]): readonly ShareStateBatch[] {
  if (batches.length < 2) return batches.filter(({ first, last }) => first <= last);
  const middle = batches.length >> 1;
  return united(inOrder(batches.slice(0, middle)), inOrder(batches.slice(middle)));
}

/** Both inputs must be sorted and free of overlaps. Goes from one batch boundary to the next. */
function united(some: readonly ShareStateBatch[], others: readonly ShareStateBatch[]): readonly ShareStateBatch[] {
  if (some.length === 0) return others;
  if (others.length === 0) return some;
  const result: ShareStateBatch[] = [];
  let someAt = 0;
  let othersAt = 0;
  let offset = 0;
  while (true) {
    const one = some[someAt];
    const other = others[othersAt];
    if (one === undefined && other === undefined) return result;
    const first = Math.max(offset, Math.min(one?.first ?? nowhere, other?.first ?? nowhere));
    const last = Math.min(edgeBehind(first, one), edgeBehind(first, other));
    const batch = counting(first, one, other);
    if (batch !== undefined) append(result, { ...batch, first, last });
    if (one !== undefined && one.last <= last) someAt++;
    if (other !== undefined && other.last <= last) othersAt++;
    offset = last + 1;
  }
}

const nowhere = Number.POSITIVE_INFINITY;

/** The last offset up to which the batch, or its absence, applies. */
function edgeBehind(offset: number, batch: ShareStateBatch | undefined): number {
  if (batch === undefined) return nowhere;
  return batch.first > offset ? batch.first - 1 : batch.last;
}

function counting(
  offset: number,
  one: ShareStateBatch | undefined,
  other: ShareStateBatch | undefined,
): ShareStateBatch | undefined {
  if (one === undefined || one.first > offset) return other;
  if (other === undefined || other.first > offset) return one;
  const isOne = one.deliveries === other.deliveries ? one.state > other.state : one.deliveries > other.deliveries;
  return isOne ? one : other;
}

function append(batches: ShareStateBatch[], batch: ShareStateBatch): void {
  const before = batches.at(-1);
  const isMore =
    before?.last === batch.first - 1 && before.state === batch.state && before.deliveries === batch.deliveries;
  if (isMore) batches[batches.length - 1] = { ...before, last: batch.last };
  else batches.push(batch);
}
