/** Work that grows with a statement is a generator. It yields after each short step, so that other connections can run. */
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";

export type WorkSteps<Result> = Generator<undefined, Result, unknown>;

/** Rows can be wide, and a step costs only a look at the clock. */
const itemsPerStep = 16;

export function* mapInSteps<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item, index: number) => Result,
): WorkSteps<Result[]> {
  const results: Result[] = [];
  for (const item of items) if (results.push(map(item, results.length)) % itemsPerStep === 0) yield;
  return results;
}

/** Runs each step inside `around`, which can convert its errors. */
export function* wrapSteps<Result>(
  steps: WorkSteps<Result>,
  around: <Step>(step: () => Step) => Step,
): WorkSteps<Result> {
  for (;;) {
    const step = around(() => steps.next());
    if (step.done) return step.value;
    yield;
  }
}

export function runAtOnce<Result>(steps: Generator<unknown, Result, undefined>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

export async function runInSlices<Result>(steps: Generator<unknown, Result, undefined>, clock: Clock): Promise<Result> {
  let slice: TimeSlice | undefined;
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    slice ??= new TimeSlice(clock, foregroundSliceMs);
    if (slice.isOver) await slice.pause();
  }
}
