/**
 * Converts between offsets and pixels. All logs of a view have the same scale, so lengths and distances are comparable.
 */

export interface OffsetScale {
  /** The number of records that fit into the width. */
  readonly span: number;
  /** The width of the drawing in pixels. */
  readonly width: number;
  /**
   * `end` aligns the ends of all logs at the right edge, so the distance of a cursor from it is its lag. `start` aligns
   * a log at the left edge, and scrolls it only when it is longer than the view.
   */
  readonly align: "start" | "end";
}

interface Ends {
  readonly start: number;
  readonly end: number;
}

export function pixelsPerRecord({ span, width }: OffsetScale): number {
  return width / Math.max(1, span);
}

/** The offset at the left edge. For a short log it may be before the start. */
export function firstVisibleOffset({ span, align }: OffsetScale, { start, end }: Ends): number {
  return align === "start" ? Math.max(start, end - span) : end - span;
}

/** The distance from the left edge, in pixels. It may be outside of the view. */
export function offsetToX(offset: number, scale: OffsetScale, ends: Ends): number {
  return (offset - firstVisibleOffset(scale, ends)) * pixelsPerRecord(scale);
}

/** The offset at a distance from the left edge; undefined if the log has no record there. */
export function xToOffset(x: number, scale: OffsetScale, ends: Ends): number | undefined {
  const offset = Math.floor(firstVisibleOffset(scale, ends) + x / pixelsPerRecord(scale));
  return offset >= ends.start && offset < ends.end ? offset : undefined;
}

/** The span in which every log fits completely. */
export function widestOffsetSpan(logs: readonly Ends[]): number {
  return logs.reduce((longest, { start, end }) => Math.max(longest, end - start), 1);
}
