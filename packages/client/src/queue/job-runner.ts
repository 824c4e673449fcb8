/**
 * Runs the jobs that a worker has acquired.
 *
 * Invariant: a job is accepted only after its handler has succeeded, or its copy is acknowledged.
 */
import { type Logger, messageOf, type World } from "@samsa/env";
import { CallContext } from "#callers";
import { ReceivedRecord } from "../consumer/received-record.ts";
import { Attempt } from "../consumer/running/attempt.ts";
import { backoffAfter, isPermanentError, PermanentError } from "../consumer/running/retries.ts";
import { traceRecordHandler } from "../diagnostics/traced-processing.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";
import { lockLostReason } from "../share-consumer/share-run.ts";
import { createRecordOrigin, prepareDeserialization } from "../values/prepare-record.ts";
import { bytes, decodeValue, type ValueType } from "../values/value-type.ts";
import { copyJob, type JobFields, readJobFields, type StoredJob } from "./job-record.ts";
import type { JobWriter } from "./job-writer.ts";
import type { Job, WorkOptions } from "./queue-options.ts";

/** This delivery counts as a failed attempt, so the broker's delivery limit is never reached. */
const failingDelivery = 3;
export const errorCharactersMax = 1000;

export interface JobRunnerContext<Value> {
  readonly queue: string;
  readonly world: World;
  readonly logger: Logger;
  readonly writer: JobWriter;
  readonly type: ValueType<Value>;
}

interface Running {
  readonly taken: RecordInProgress;
  readonly id: string;
  readonly attempt: Attempt;
}

export class JobRunner<Value> {
  readonly #context: JobRunnerContext<Value>;
  readonly #options: Required<WorkOptions>;
  readonly #call: (record: StoredJob, running: Running) => unknown;
  readonly #callers = new CallContext<Attempt>();
  readonly #attempts = new Set<Attempt>();
  #isAbandoned = false;

  constructor(context: JobRunnerContext<Value>, handler: (job: Job<Value>) => unknown, options: Required<WorkOptions>) {
    this.#context = context;
    this.#options = options;
    const call = (record: StoredJob, running: Running): Promise<unknown> => {
      const handling = this.#callers.run(running.attempt, () => this.#handle(handler, record, running));
      return running.attempt.within(context.world.clock, options.timeoutMs, handling, () => "the job");
    };
    this.#call = traceRecordHandler(call, context.queue);
  }

  /** Whether the caller belongs to the handler of a running job. */
  get isCalling(): boolean {
    const attempt = this.#callers.current;
    return attempt !== undefined && this.#attempts.has(attempt);
  }

  /** The running jobs are left to other workers. */
  abandon(): void {
    this.#isAbandoned = true;
    for (const attempt of this.#attempts) attempt.interrupt("the queue is closed");
  }

  /** Never rejects. */
  async run(taken: RecordInProgress): Promise<void> {
    const { world, writer } = this.#context;
    const { topic, partition } = taken.locked.partition;
    const { offset, timestamp, key, value, leaderEpoch, headers } = taken.raw;
    const record = new ReceivedRecord({ topic, partition, offset, timestamp, key, value, leaderEpoch }, headers);
    const fields = readJobFields(record);
    const isHeld = (): boolean => !taken.locked.isLost && !this.#isAbandoned;
    let isDone = true;
    if (fields.at > world.clock.nowMs()) isDone = await writer.writeCopy(copyJob(record), isHeld);
    else {
      const attempt = new Attempt(fields.attempt);
      taken.onLost = () => attempt.interrupt(lockLostReason);
      this.#attempts.add(attempt);
      try {
        await this.#call(record, { taken, id: fields.id, attempt });
      } catch (error) {
        isDone = isHeld() && (await this.#retryOrGiveUp(record, fields, error, isHeld));
      }
      this.#attempts.delete(attempt);
    }
    taken.settle(isDone ? "accept" : "release");
  }

  async #handle(handler: (job: Job<Value>) => unknown, record: StoredJob, running: Running): Promise<unknown> {
    const { type } = this.#context;
    const { taken, id, attempt } = running;
    if (taken.deliveryCount >= failingDelivery) throw new Error("the job's worker was lost twice while it had the job");
    const preparing = prepareDeserialization({ key: bytes, value: type }, taken.raw);
    if (preparing !== undefined) await preparing;
    let value: Value;
    try {
      value = decodeValue(type, record.value, () => "the job", createRecordOrigin(type, "value", taken.raw.headers));
    } catch (error) {
      throw new PermanentError(messageOf(error), { cause: error });
    }
    return handler({
      id,
      value,
      headers: record.headers,
      attempt: attempt.attempt,
      get signal() {
        return attempt.signal;
      },
    });
  }

  #retryOrGiveUp(record: StoredJob, fields: JobFields, thrown: unknown, isHeld: () => boolean): Promise<boolean> {
    const { queue, world, logger, writer } = this.#context;
    const { id, attempt } = fields;
    const error = messageOf(thrown).slice(0, errorCharactersMax);
    const logged = { queue, job: id, attempt, error: thrown };
    if (attempt >= this.#options.attempts || isPermanentError(thrown)) {
      logger.error("A job is dead, because its last attempt failed", logged);
      return writer.writeCopy(copyJob(record, { error }), isHeld, true);
    }
    const backoffMs = backoffAfter(attempt, this.#options.backoffMs, world.random);
    logger.warn("A job failed, and will be retried", { ...logged, backoffMs });
    const at = world.clock.nowMs() + backoffMs;
    return writer.writeCopy(copyJob(record, { error, attempt: attempt + 1, at }), isHeld);
  }
}
