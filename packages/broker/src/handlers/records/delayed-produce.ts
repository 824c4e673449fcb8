/**
 * The records of one Produce request that other replicas do not have yet, with the request's timeout.
 *
 * Invariant: `done` is called once for each partition, and never synchronously.
 */
import type { Clock, Timer } from "@samsa/env";
import { errorCode } from "@samsa/protocol";
import type { OffsetWaiter } from "../../partitions/offset-waits.ts";
import type { HostedPartition } from "../../partitions/partition.ts";

interface Awaited {
  readonly partition: HostedPartition;
  readonly wait: OffsetWaiter;
  readonly done: (error: number) => void;
}

export class DelayedProduce {
  readonly #clock: Clock;
  readonly #timer: Timer;
  #isTimeUp = false;
  readonly #awaited = new Set<Awaited>();

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#timer = clock.setTimer(Math.max(0, timeoutMs), () => this.#timeUp());
  }

  /** `isOnlyForMove`: the records have `acks=1`, and wait only because the leader moves. */
  add(partition: HostedPartition, endOffset: number, done: (error: number) => void, isOnlyForMove = false): void {
    if (this.#isTimeUp) {
      this.#clock.defer(() => done(errorCode.REQUEST_TIMED_OUT));
      return;
    }
    const ended = (error: number): void => {
      this.#awaited.delete(awaited);
      const isTooFew = error === errorCode.NONE && !isOnlyForMove && partition.wasUnderMinInSyncReplicas;
      done(isTooFew ? errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND : error);
    };
    const wait = isOnlyForMove
      ? partition.whenSafeFromMove(endOffset, ended)
      : partition.whenCommitted(endOffset, ended);
    const awaited: Awaited = { partition, wait, done };
    this.#awaited.add(awaited);
  }

  /** Cancels all waits. */
  end(): void {
    this.#timer.cancel();
  }

  #timeUp(): void {
    this.#isTimeUp = true;
    const late = [...this.#awaited];
    this.#awaited.clear();
    for (const { partition, wait, done } of late) {
      partition.forgetWait(wait);
      done(errorCode.REQUEST_TIMED_OUT);
    }
  }
}
