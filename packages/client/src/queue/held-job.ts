/** A job that a worker has acquired, and the ways in which its run can end. A plain job ends with a copy, or with none. */
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import { ReceivedRecord } from "../consumer/received-record.ts";
import type { Attempt } from "../consumer/running/attempt.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";
import { copyJob, type JobFields, readJobFields, type StoredJob } from "./job-record.ts";
import { failingDelivery } from "./job-runs.ts";
import type { JobWriter } from "./job-writer.ts";

/** Whether the job's record may be accepted. No method rejects. */
type Stored = Promise<boolean> | boolean;

export interface HeldJob {
  readonly raw: RawRecord;
  readonly record: StoredJob;
  readonly fields: JobFields;
  /** The job starts before the plain jobs. */
  readonly isUrgent: boolean;
  /** The job's workers were lost so often that its attempt fails without a call of the handler. */
  readonly hasKilledWorkers: boolean;
  /** Another reason why the attempt fails without a call of the handler. */
  readonly refusal?: Error | undefined;
  /** False when the job is cancelled, or belongs to another run. */
  readonly isWanted: boolean;
  /** Resolves with whether the handler may be called. It can change the record and the fields. */
  begin?(attempt: Attempt): Promise<boolean>;
  /** Whether the worker has taken too long since `begin`, so that the handler must not be called. */
  isLate?(): boolean;
  progress?(json: string): void;
  complete(result: unknown): Stored;
  retry(changes: Partial<JobFields>, isHeld: () => boolean): Stored;
  die(changes: Partial<JobFields>, isHeld: () => boolean): Stored;
  /** For a job that does not start here. */
  putBack(changes: Partial<JobFields>, isHeld: () => boolean): Stored;
  /** For a run that has ended without a stored outcome. */
  release(): Stored;
  /** For a running job whose worker stops. `taken` is its latest delivery. */
  handOver(taken: RecordInProgress): Stored;
}

export function recordOf({ locked }: RecordInProgress, raw: RawRecord): StoredJob {
  const { topic, partition } = locked.partition;
  const { offset, timestamp, key, value, leaderEpoch, headers } = raw;
  return new ReceivedRecord({ topic, partition, offset, timestamp, key, value, leaderEpoch }, headers);
}

export class PlainJob implements HeldJob {
  readonly #writer: JobWriter;
  readonly raw: RawRecord;
  readonly record: StoredJob;
  readonly fields: JobFields;
  readonly hasKilledWorkers: boolean;
  readonly isUrgent = false;
  readonly isWanted = true;

  constructor(writer: JobWriter, taken: RecordInProgress) {
    this.#writer = writer;
    this.raw = taken.raw;
    this.record = recordOf(taken, taken.raw);
    this.fields = readJobFields(this.record);
    this.hasKilledWorkers = taken.deliveryCount >= failingDelivery;
  }

  complete(): boolean {
    return true;
  }

  retry(changes: Partial<JobFields>, isHeld: () => boolean): Promise<boolean> {
    return this.putBack(changes, isHeld);
  }

  die(changes: Partial<JobFields>, isHeld: () => boolean): Promise<boolean> {
    return this.#writer.writeCopy(copyJob(this.record, changes), isHeld, true);
  }

  putBack(changes: Partial<JobFields>, isHeld: () => boolean): Promise<boolean> {
    return this.#writer.writeCopy(copyJob(this.record, changes), isHeld);
  }

  release(): boolean {
    return false;
  }

  /** A rolling deploy can interrupt a job several times. The deliveries of a copy count from the start. */
  handOver({ deliveryCount, locked }: RecordInProgress): Stored {
    if ((deliveryCount + 1 < failingDelivery && !this.fields.isSuspect) || locked.isLost) return false;
    return this.#writer.write(copyJob(this.record)).then(
      () => true,
      () => false,
    );
  }
}
