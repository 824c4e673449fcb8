/** Draws the overlays of the logs: the record under the pointer, and the line of a point in time. */
import type { DrawingArea, LogAnimationFrame } from "./draw-log.ts";
import { type OffsetScale, offsetToX, pixelsPerRecord } from "./scale.ts";

/** The position of a record in its strip. */
export function recordPixelRange(
  offset: number,
  { log, end }: LogAnimationFrame,
  scale: OffsetScale,
): { left: number; width: number } {
  const left = offsetToX(offset, scale, { start: log.start, end });
  return { left, width: Math.max(2, pixelsPerRecord(scale)) };
}

export function drawHoveredRecord(
  context: CanvasRenderingContext2D,
  strip: DrawingArea,
  record: { readonly left: number; readonly width: number },
  color: string,
): void {
  context.strokeStyle = color;
  context.lineWidth = 1.5;
  context.strokeRect(strip.left + record.left, strip.top - 1, record.width, strip.height + 2);
}

export function timeMarkerX({ log, end }: LogAnimationFrame, scale: OffsetScale): number {
  const x = offsetToX(log.moment ?? end, scale, { start: log.start, end });
  return Math.min(scale.width, Math.max(0, x));
}

/** One line through all logs, at their offsets for the same time. */
export function drawTimeMarker(context: CanvasRenderingContext2D, areas: readonly DrawingArea[], color: string): void {
  context.strokeStyle = color;
  for (const [at, { left, top, height }] of areas.entries()) {
    const before = areas[at - 1];
    // Paler between the logs, where the cursor labels are.
    if (before !== undefined) drawLine(context, before.left, before.top + before.height, left, top, 0.35);
    drawLine(context, left, top, left, top + height, 1);
  }
}

function drawLine(
  context: CanvasRenderingContext2D,
  fromLeft: number,
  fromTop: number,
  left: number,
  top: number,
  alpha: number,
): void {
  context.globalAlpha = alpha;
  context.lineWidth = 2;
  context.beginPath();
  context.moveTo(fromLeft, fromTop);
  context.lineTo(left, top);
  context.stroke();
  context.globalAlpha = 1;
}
