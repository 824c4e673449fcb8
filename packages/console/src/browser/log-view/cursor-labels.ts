/** Places the labels of cursors below a log. Cursors whose labels would overlap share one. */
import type { ConsumerOffsetMarker } from "./shown-log.ts";

export interface ConsumerMarkerPosition {
  readonly cursor: ConsumerOffsetMarker;
  /** Pixels from the left edge of the log. */
  readonly x: number;
}

export interface ConsumerMarkerLabel {
  readonly cursors: readonly ConsumerOffsetMarker[];
  readonly text: string;
  /** The left edge of the label, in pixels from that of the log. */
  readonly left: number;
}

/** Approximate widths of a letter, of the colour dot before a name, and of the padding of a label. */
const letterPixels = 6.4;
const dotPixels = 12;
const framePixels = 14;
const namesMax = 2;

/** Omits the notes if more labels fit without them. */
export function layOutConsumerMarkerLabels(
  markers: readonly ConsumerMarkerPosition[],
  width: number,
): ConsumerMarkerLabel[] {
  const labels = joined(markers, width);
  if (labels.length === markers.length) return labels;
  const short = joined(
    markers.map(({ cursor: { note: _, ...cursor }, x }) => ({ cursor, x })),
    width,
  );
  return short.length > labels.length ? short : labels;
}

function joined(markers: readonly ConsumerMarkerPosition[], width: number): ConsumerMarkerLabel[] {
  const groups: ConsumerMarkerPosition[][] = [];
  for (const marker of markers.toSorted((a, b) => a.x - b.x)) {
    let last = [marker];
    for (let before = groups.at(-1); before !== undefined; before = groups.at(-1)) {
      if (rightOf(labelOf(before, width)) <= labelOf(last, width).left) break;
      groups.pop();
      last = [...before, ...last];
    }
    groups.push(last);
  }
  return groups.map((group) => labelOf(group, width));
}

function labelOf(group: readonly ConsumerMarkerPosition[], width: number): ConsumerMarkerLabel {
  // Sorted by name, so a label does not change when one cursor overtakes another.
  const cursors = group.map(({ cursor }) => cursor).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const text = textOf(cursors);
  const middle = group.reduce((sum, { x }) => sum + x, 0) / group.length;
  const own = widthOf(text, cursors.length);
  return { cursors, text, left: Math.max(0, Math.min(middle - own / 2, width - own)) };
}

function rightOf({ left, text, cursors }: ConsumerMarkerLabel): number {
  return left + widthOf(text, cursors.length);
}

function textOf(cursors: readonly ConsumerOffsetMarker[]): string {
  if (cursors.length > namesMax) return `${cursors.length} readers`;
  return cursors.map(({ name, note }) => (note === undefined ? name : `${name} ${note}`)).join(", ");
}

function widthOf(text: string, cursors: number): number {
  return text.length * letterPixels + Math.min(cursors, colorDotsMax) * dotPixels + framePixels;
}

/** More colour dots than this do not fit into a label. */
export const colorDotsMax = 6;
