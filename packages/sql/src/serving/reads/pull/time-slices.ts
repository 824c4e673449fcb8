/** Yields to the event loop during long work: awaiting microtasks alone would block timers and sockets. */
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";

/** For items that each take little time, such as arrays of some hundred rows. */
export async function* withEventLoopYields<Item>(
  items: AsyncIterable<Item> | Iterable<Item>,
  clock: Clock,
): AsyncGenerator<Item, void, undefined> {
  const timeSlice = new TimeSlice(clock, foregroundSliceMs);
  for await (const item of items) {
    yield item;
    if (timeSlice.isOver) await timeSlice.pause();
  }
}
