/** Positions of offsets for logs of any length. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  firstVisibleOffset,
  type OffsetScale,
  offsetToX,
  pixelsPerRecord,
  widestOffsetSpan,
  xToOffset,
} from "./scale.ts";

const whole: OffsetScale = { span: 100, width: 500, align: "end" };

test("the log view draws equal lags at the same x position if the logs are right-aligned", () => {
  const far = { start: 1_000_000, end: 1_000_010 };
  const long = { start: 0, end: 100 };
  assert.equal(offsetToX(far.end, whole, far), 500);
  assert.equal(offsetToX(far.end - 4, whole, far), offsetToX(long.end - 4, whole, long));
  assert.equal(offsetToX(far.start, whole, far), 450);
  assert.equal(offsetToX(long.start, whole, long), 0);
});

test("in the log view, a left-aligned log scrolls only when the view is full", () => {
  const scale: OffsetScale = { span: 10, width: 100, align: "start" };
  assert.equal(firstVisibleOffset(scale, { start: 3, end: 8 }), 3);
  assert.equal(offsetToX(3, scale, { start: 3, end: 8 }), 0);
  assert.equal(offsetToX(8, scale, { start: 0, end: 12 }), 60);
});

test("in the log view, an x position maps to the offset of the record drawn there", () => {
  const log = { start: 40, end: 60 };
  for (const offset of [40, 41, 59]) {
    const middle = offsetToX(offset, whole, log) + pixelsPerRecord(whole) / 2;
    assert.equal(xToOffset(middle, whole, log), offset);
  }
  assert.equal(xToOffset(0, whole, log), undefined);
  assert.equal(xToOffset(501, whole, log), undefined);
});

test("the log view's scale for several logs fits the longest one", () => {
  assert.equal(widestOffsetSpan([]), 1);
  assert.equal(
    widestOffsetSpan([
      { start: 5, end: 5 },
      { start: 1_000_000, end: 1_000_010 },
      { start: 0, end: 7 },
    ]),
    10,
  );
});
