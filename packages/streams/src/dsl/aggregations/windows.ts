/** The kinds of windows for aggregations. They go by the timestamps of the records. */

import { KafkaError } from "@samsa/client";
import { checkCall } from "@samsa/client/internals";
import { checkWholeNumbers } from "../../checks/whole-numbers.ts";
import { functions } from "../../generated/calls.ts";
import type { SessionWindows } from "../../operators/session-aggregate.ts";
import type { SlidingWindows } from "../../operators/sliding-aggregate.ts";
import { type TimeWindows, unlimitedWindowEndMs } from "../../operators/window-aggregate.ts";

/** Windows of a fixed size without overlap. Each record is in exactly one. */
export function tumbling(options: Omit<TimeWindows, "advanceMs" | "startMs">): TimeWindows {
  checkCall(functions.tumbling, [options]);
  const { sizeMs, graceMs } = options;
  return hopping({ sizeMs, advanceMs: sizeMs, graceMs });
}

/** Windows of a fixed size that start every `advanceMs`. They can overlap, so a record can be in several. */
export function hopping(options: Omit<TimeWindows, "startMs">): TimeWindows {
  checkCall(functions.hopping, [options]);
  const { sizeMs, advanceMs, graceMs } = options;
  checkWholeNumbers({ sizeMs, advanceMs }, 1);
  checkWholeNumbers({ graceMs }, 0);
  if (advanceMs > sizeMs)
    throw new KafkaError(
      "BAD_OPTION",
      `advanceMs is ${advanceMs}, more than sizeMs (${sizeMs}): some records would be in no window`,
    );
  return { sizeMs, advanceMs, graceMs };
}

/** A single window that never ends. Records before `startMs` are ignored. */
export function unlimited(options: { readonly startMs?: number } = {}): TimeWindows {
  checkCall(functions.unlimited, [options]);
  const { startMs = 0 } = options;
  checkWholeNumbers({ startMs }, 0);
  const sizeMs = unlimitedWindowEndMs - startMs;
  return { startMs, sizeMs, advanceMs: sizeMs, graceMs: 0 };
}

/** Sliding windows: one for each set of records that are at most `differenceMs` apart. */
export function sliding(options: SlidingWindows): SlidingWindows {
  checkCall(functions.sliding, [options]);
  const { differenceMs, graceMs } = options;
  checkWholeNumbers({ differenceMs }, 1);
  checkWholeNumbers({ graceMs }, 0);
  return { differenceMs, graceMs };
}

/** Sessions: records of a key belong together if there are at most `gapMs` between one and the next. */
export function session(options: SessionWindows): SessionWindows {
  checkCall(functions.session, [options]);
  const { gapMs, graceMs } = options;
  checkWholeNumbers({ gapMs }, 1);
  checkWholeNumbers({ graceMs }, 0);
  return { gapMs, graceMs };
}
