/**
 * Lets long synchronous work, such as parsing a large INSERT, share the event loop. The work is a generator that yields
 * now and then. `runInSlices` pauses at such a yield once its time slice is over, and `runAtOnce` never pauses.
 */
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";

export type IncrementalWork<Result> = Generator<undefined, Result, unknown>;

/** Few, because one item can be a wide row, and a yield costs only a look at the clock. */
const itemsPerYield = 16;

export function* mapIncrementally<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item, index: number) => Result,
): IncrementalWork<Result[]> {
  const results: Result[] = [];
  for (const item of items) if (results.push(map(item, results.length)) % itemsPerYield === 0) yield;
  return results;
}

/** Resumes the work inside `around`, which can convert its errors. */
export function* wrapWork<Result>(
  work: IncrementalWork<Result>,
  around: <Next>(resume: () => Next) => Next,
): IncrementalWork<Result> {
  for (;;) {
    const next = around(() => work.next());
    if (next.done) return next.value;
    yield;
  }
}

export function runAtOnce<Result>(work: Generator<unknown, Result, undefined>): Result {
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
  }
}

export async function runInSlices<Result>(work: Generator<unknown, Result, undefined>, clock: Clock): Promise<Result> {
  let slice: TimeSlice | undefined;
  for (;;) {
    const next = work.next();
    if (next.done) return next.value;
    slice ??= new TimeSlice(clock, foregroundSliceMs);
    if (slice.isOver) await slice.pause();
  }
}
