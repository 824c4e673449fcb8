/**
 * Remembers the last epochs before a long pause, and before a topic stopped being readable. After a crash, a stored
 * table can serve reads from such an epoch, without the backlog or the snapshot that follows it.
 */
import { clockSkewMsMax, type Epoch } from "../views/task/barriers.ts";

const breaksMax = 16;

export class EpochBreaks {
  /** By the number of each such epoch, the time of the next one. Invariant: it lacks no break after its first. */
  readonly nextMs: Map<number, number> = new Map();

  note(before: Epoch | undefined, next: Epoch): void {
    if (before === undefined || next.number !== before.number + 1) this.nextMs.clear();
    else if (next.timeMs - before.timeMs > clockSkewMsMax || losesTopic(before, next))
      this.nextMs.set(before.number, next.timeMs);
    for (const number of this.nextMs.keys()) if (this.nextMs.size > breaksMax) this.nextMs.delete(number);
  }
}

function losesTopic(before: Epoch, next: Epoch): boolean {
  for (const topic of before.ends.keys()) if (!next.ends.has(topic)) return true;
  for (const [topic, columns] of next.outdatedColumns ?? [])
    if (String(columns) !== String(before.outdatedColumns?.get(topic))) return true;
  return next.unread?.some((topic) => !before.unread?.includes(topic)) === true;
}
