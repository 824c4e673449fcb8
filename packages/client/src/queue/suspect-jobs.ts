/**
 * Finds the job that kills its workers. All jobs of a worker are lost with it, so a job that was lost twice only becomes
 * a suspect. A suspect runs alone, and fails an attempt if it is lost twice again.
 *
 * A suspect takes its worker's turn, waits for the running jobs, and runs. Meanwhile the worker fetches nothing, and puts
 * back the jobs that still arrive, because a job that waited in the worker would be lost with the suspect. The queues of
 * a client share its process, so only one of them has a suspect at a time.
 *
 * Invariant: a suspect waits for running jobs only in its first delivery. So it was alone when it was lost again.
 */
import type { Kafka } from "../kafka.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";

/** The time after which a suspect returns, if another worker of the client had the turn. */
const otherWorkerDelayMs = 1000;

const clientsWithSuspect = new WeakSet<Kafka>();

export class SuspectJobs {
  readonly #kafka: Kafka;
  #turn: RecordInProgress | undefined;
  /** The most jobs that the worker should hold. Suspects come in a row, so it fetches single jobs after one. */
  jobsMax = Number.POSITIVE_INFINITY;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Called when a job arrives. `isBusy`: a handler of this worker is running. */
  receive(taken: RecordInProgress, isSuspect: boolean, isBusy: boolean): void {
    if (this.#turn !== undefined) return;
    this.jobsMax = Number.POSITIVE_INFINITY;
    if (!isSuspect || clientsWithSuspect.has(this.#kafka) || (isBusy && taken.deliveryCount > 1)) return;
    clientsWithSuspect.add(this.#kafka);
    this.#turn = taken;
    this.jobsMax = 1;
  }

  hasTurn(taken: RecordInProgress): boolean {
    return this.#turn === taken;
  }

  /** Returns the delay with which the job is put back, or undefined if it may start. */
  putBackMs(taken: RecordInProgress, isSuspect: boolean): number | undefined {
    if (this.#turn !== undefined) return this.#turn === taken ? undefined : 0;
    if (!isSuspect) return undefined;
    return clientsWithSuspect.has(this.#kafka) ? otherWorkerDelayMs : 0;
  }

  /** Called when the worker no longer has the job. */
  release(taken: RecordInProgress): void {
    if (this.#turn !== taken) return;
    this.#turn = undefined;
    clientsWithSuspect.delete(this.#kafka);
  }
}
