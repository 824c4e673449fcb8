/**
 * The running and the recently finished jobs of a worker. The broker releases a worker's jobs when its connection
 * closes, and any worker may get them. So their signals abort at once. A handler that has not read its signal continues
 * anyway, so a redelivery to this worker continues its run.
 *
 * Invariant: while a job has no lock, its handler has no signal or an aborted one.
 */
import type { Clock, Timer } from "@samsa/env";
import type { Attempt } from "../consumer/running/attempt.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";
import { lockLostReason } from "../share-consumer/share-run.ts";

/** The job of this delivery is copied instead of run, so the broker's delivery limit is never reached. */
export const failingDelivery = 3;
/** The time for a new connection and a fetch. After it, another worker probably has the job. */
const redeliveryMsMax = 5000;
/** Kafka's default of `share.partition.max.record.locks`. At least so many finished jobs are remembered. */
const finishedJobsMin = 2000;

export interface JobRun {
  readonly key: string;
  readonly attempt: Attempt;
  readonly consumer: object;
  /** The latest delivery. */
  taken: RecordInProgress;
}

/** The leader epoch distinguishes records that have the same offset after a truncation. */
const keyOf = ({ locked: { partition }, raw }: RecordInProgress): string =>
  `${raw.offset}:${raw.leaderEpoch}:${partition.partition}:${partition.topicId}`;

export class JobRuns {
  readonly #clock: Clock;
  readonly #running = new Map<string, JobRun>();
  /** The runs that wait for a redelivery, with the timers that end the wait. */
  readonly #unlocked = new Map<JobRun, Timer>();
  /** Their acknowledgements may get lost. */
  #finished = new Set<string>();
  #finishedEarlier = new Set<string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The jobs of this consumer whose lock was lost a moment ago, and that `absorb` would take. */
  countExpectedRedeliveries(consumer: object): number {
    let count = 0;
    for (const run of this.#unlocked.keys()) if (run.consumer === consumer) count++;
    return count;
  }

  begin(taken: RecordInProgress, attempt: Attempt, consumer: object): JobRun {
    const run = { key: keyOf(taken), attempt, consumer, taken };
    this.#running.set(run.key, run);
    this.#watchLock(run);
    return run;
  }

  signalOf(run: JobRun): AbortSignal {
    if (run.taken.locked.isLost && this.#running.get(run.key) === run) this.#abort(run);
    return run.attempt.signal;
  }

  /** `isFinished`: the job has succeeded, or its copy is stored. */
  end(run: JobRun, isFinished: boolean): void {
    if (run.taken.locked.isLost && !isFinished) run.attempt.interrupt(lockLostReason);
    run.taken.onLost = undefined;
    this.#stopWaiting(run);
    if (this.#running.get(run.key) === run) this.#running.delete(run.key);
    if (!isFinished) return;
    if (this.#finished.size >= finishedJobsMin) [this.#finishedEarlier, this.#finished] = [this.#finished, new Set()];
    this.#finished.add(run.key);
  }

  /** Accepts the redelivery of a finished job, or gives it to the job's run. Returns false if it needs a new run. */
  absorb(taken: RecordInProgress): boolean {
    const key = keyOf(taken);
    if (this.#finished.has(key) || this.#finishedEarlier.has(key)) {
      taken.settle("accept");
      return true;
    }
    const run = this.#running.get(key);
    if (run === undefined) return false;
    this.#stopWaiting(run);
    // Each lost connection costs a delivery, so a run cannot continue for ever.
    if (taken.deliveryCount > failingDelivery || run.attempt.isInterrupted) {
      run.attempt.interrupt(lockLostReason);
      run.taken.supersede();
      return false;
    }
    run.taken.supersede();
    run.taken = taken;
    this.#watchLock(run);
    return true;
  }

  #watchLock(run: JobRun): void {
    run.taken.onLost = () => (run.attempt.isSignalRead ? this.#abort(run) : this.#awaitRedelivery(run));
    run.taken.onRegained = () => this.#stopWaiting(run);
  }

  #awaitRedelivery(run: JobRun): void {
    if (this.#unlocked.has(run)) return;
    const giveUp = (): void => this.#stopWaiting(run);
    this.#unlocked.set(run, this.#clock.setTimer(redeliveryMsMax, giveUp, { background: true }));
  }

  #abort(run: JobRun): void {
    this.#stopWaiting(run);
    run.attempt.interrupt(lockLostReason);
  }

  #stopWaiting(run: JobRun): void {
    this.#unlocked.get(run)?.cancel();
    this.#unlocked.delete(run);
  }
}
