/**
 * Remembers the *breaks* in the sequence of epochs. A break follows an epoch if the next epoch comes over a minute
 * later, or if a topic stops being readable there, as when its connector begins a snapshot.
 *
 * Breaks shorten the recovery of a stored table. After a crash, reads wait until the new owner has repeated the steps
 * that were published only from memory. Suppose that the service crashes after epoch 90, and writes epoch 91 an hour
 * later. No reader can have seen more than epoch 90, so the table steps to epoch 90 and serves reads. The hour's
 * backlog follows in a later step.
 *
 * Invariant: no break is missing between the oldest remembered break and the newest epoch.
 */
import { clockSkewMsMax, type Epoch } from "../views/task/barriers.ts";

const breaksMax = 16;

export class EpochBreaks {
  /** Maps the number of the last epoch before each break to the time of the epoch after the break. */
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
