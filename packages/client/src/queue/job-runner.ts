/**
 * Runs the jobs that a worker has acquired.
 *
 * Invariant: a job is accepted only after its handler has succeeded, or its copy is acknowledged.
 */

import { type Logger, messageOf, type World } from "@samsa/env";
import { CallContext } from "#callers";
import { traceRecordHandler } from "#traced-processing";
import { Deadline } from "../cluster/deadline.ts";
import { HandlerPacer } from "../consumer/handler-pacer.ts";
import { ReceivedRecord } from "../consumer/received-record.ts";
import { Attempt } from "../consumer/running/attempt.ts";
import { backoffAfter, reasonForGivingUp } from "../consumer/running/backoff.ts";
import { isPermanentError, PermanentError } from "../consumer/running/retries.ts";
import type { Kafka } from "../kafka.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";
import type { ShareConsumer, UndecodedRecordHandler } from "../share-consumer/share-consumer.ts";
import { messageOfThrown, stackOf } from "../stack-of.ts";
import { createRecordOrigin, prepareDeserialization } from "../values/prepare-record.ts";
import { bytes, decodeValue, type ValueType } from "../values/value-type.ts";
import {
  copyJob,
  dueTimeHeader,
  headersForHandler,
  type JobFields,
  readJobFields,
  type StoredJob,
} from "./job-record.ts";
import { failingDelivery, type JobRun, JobRuns } from "./job-runs.ts";
import type { JobWriter } from "./job-writer.ts";
import type { Job, WorkOptions } from "./queue-options.ts";
import { SuspectJobs } from "./suspect-jobs.ts";

const rescueMsMax = 10_000;
const handOverMsMax = 2000;
export const errorCharactersMax = 1000;

export interface JobRunnerContext<Value> {
  readonly queue: string;
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  readonly writer: JobWriter;
  readonly type: ValueType<Value>;
}

type WorkSettings = Required<Omit<WorkOptions, "recurring" | "removeFinished" | "timeoutMs">>;

interface Running {
  readonly run: JobRun;
  readonly record: StoredJob;
  readonly id: string;
}

export class JobRunner<Value> implements UndecodedRecordHandler {
  readonly #context: JobRunnerContext<Value>;
  readonly #consumer: ShareConsumer<unknown, unknown>;
  readonly #options: WorkSettings;
  readonly #call: (record: StoredJob, running: Running) => unknown;
  readonly #callers = new CallContext<Attempt>();
  readonly #runs: JobRuns;
  readonly #pacer: HandlerPacer;
  /** The jobs whose handlers are running. */
  readonly #running = new Map<Attempt, Running>();
  readonly #rescues = new Set<Promise<void>>();
  readonly #suspects: SuspectJobs;
  /** The jobs that wait, run or are being copied. */
  #heldJobs = 0;
  #onAlone: (() => void) | undefined;
  #isAbandoned = false;
  /** The number of jobs that the worker has received. */
  receivedJobs = 0;

  constructor(
    context: JobRunnerContext<Value>,
    consumer: ShareConsumer<unknown, unknown>,
    handler: (job: Job<Value>) => unknown,
    options: WorkSettings,
  ) {
    this.#context = context;
    this.#consumer = consumer;
    this.#options = options;
    this.#runs = new JobRuns(context.world.clock);
    this.#suspects = new SuspectJobs(context.kafka);
    this.#pacer = new HandlerPacer(context.world.clock);
    const call = (record: StoredJob, running: Running): Promise<unknown> => {
      const { attempt } = running.run;
      const handling = this.#callers.run(attempt, () => this.#handle(handler, record, running));
      return attempt.within(context.world.clock, options.handlerTimeoutMs, handling, () => "the job");
    };
    this.#call = traceRecordHandler(call, context.queue);
  }

  /** Whether the caller belongs to the handler of a running job. */
  get isCalling(): boolean {
    const attempt = this.#callers.current;
    return attempt !== undefined && this.#running.has(attempt);
  }

  /** The running jobs are left to other workers; closing the consumer releases them. Never rejects. */
  async abandon(): Promise<void> {
    const { world, writer } = this.#context;
    this.#isAbandoned = true;
    const handOvers = Array.from(this.#running.values(), async ({ run: { taken, attempt }, record }) => {
      attempt.interrupt("the queue is closed");
      // A rolling deploy can interrupt a job several times. The deliveries of a copy count from the start.
      if ((taken.deliveryCount + 1 < failingDelivery && !readJobFields(record).isSuspect) || taken.locked.isLost)
        return;
      await writer.write(copyJob(record));
      taken.settle("accept");
    });
    await new Deadline(world.clock, handOverMsMax).wait(Promise.allSettled(handOvers));
  }

  get redeliveriesExpected(): number {
    return this.#runs.redeliveriesExpected;
  }

  absorb(taken: RecordInProgress): boolean {
    return this.#runs.absorb(taken);
  }

  get recordsMax(): number {
    return this.#suspects.jobsMax;
  }

  /** Never rejects. */
  async run(taken: RecordInProgress): Promise<void> {
    this.receivedJobs++;
    const { topic, partition } = taken.locked.partition;
    const { offset, timestamp, key, value, leaderEpoch, headers } = taken.raw;
    const record = new ReceivedRecord({ topic, partition, offset, timestamp, key, value, leaderEpoch }, headers);
    const fields = readJobFields(record);
    this.#heldJobs++;
    if (taken.deliveryCount >= failingDelivery) await this.#rescue(taken, record, fields);
    else {
      this.#suspects.receive(taken, fields.isSuspect === true, this.#running.size > 0);
      if (this.#suspects.hasTurn(taken)) await this.#untilAlone();
      else if (this.#rescues.size > 0 || taken.deliveryCount > 1) await this.#untilRescued();
      await this.#run(taken, record, fields);
      this.#suspects.release(taken);
    }
    if (--this.#heldJobs === 1) this.#onAlone?.();
  }

  /**
   * Other jobs wait until this one is copied and accepted. If their handlers kill the process too, the broker would
   * otherwise reach its delivery limit, and discard the job.
   */
  async #rescue(taken: RecordInProgress, record: StoredJob, fields: JobFields): Promise<void> {
    const rescuing = this.#run(taken, record, fields).then(() => this.#flush());
    this.#rescues.add(rescuing);
    await rescuing;
    this.#rescues.delete(rescuing);
  }

  async #untilRescued(): Promise<void> {
    await this.#untilResponseIsRead();
    const deadline = new Deadline(this.#context.world.clock, rescueMsMax);
    while (this.#rescues.size > 0 && !deadline.isOver) await deadline.wait(Promise.all(this.#rescues));
  }

  /** The other jobs are also acknowledged, so that none of them is lost with the suspect. */
  async #untilAlone(): Promise<void> {
    await this.#untilResponseIsRead();
    if (this.#heldJobs > 1) await new Promise<void>((resolve) => (this.#onAlone = resolve));
    this.#onAlone = undefined;
    await this.#flush();
  }

  /** A job that may kill the process must not start before the worker has seen the jobs that came with it. */
  #untilResponseIsRead(): Promise<void> {
    return new Promise((resolve) => this.#context.world.clock.defer(resolve));
  }

  #flush(): Promise<void> {
    return this.#consumer.flush({ timeoutMs: rescueMsMax }).catch(() => {});
  }

  /** Returns the changes with which the job is written again instead of run, or undefined if it runs. */
  #changesInsteadOfRun(taken: RecordInProgress, fields: JobFields): Partial<JobFields> | undefined {
    const { queue, world, logger } = this.#context;
    const nowMs = world.clock.nowMs();
    if (fields.at > nowMs) return {};
    if (taken.deliveryCount < failingDelivery) {
      const delayMs = this.#suspects.putBackMs(taken, fields.isSuspect === true);
      return delayMs === undefined ? undefined : { at: delayMs > 0 ? nowMs + delayMs : fields.at };
    }
    if (fields.isSuspect) return undefined;
    logger.warn("A job's worker was lost twice, so the job will run alone", { queue, job: fields.id });
    return { isSuspect: true };
  }

  async #run(taken: RecordInProgress, record: StoredJob, fields: JobFields): Promise<void> {
    for (let pause = this.#pacer.pause(); pause !== undefined; pause = this.#pacer.pause()) await pause;
    // While the job waited for its slot, its lock may have been lost, or another delivery of it may have started.
    if (taken.locked.isLost) return taken.supersede();
    if (this.absorb(taken)) return;
    const attempt = new Attempt(fields.attempt);
    const run = this.#runs.begin(taken, attempt);
    const isHeld = (): boolean => !run.taken.locked.isLost && !run.taken.isSettled && !this.#isAbandoned;
    let isDone = false;
    const changes = this.#changesInsteadOfRun(taken, fields);
    if (changes !== undefined) isDone = await this.#context.writer.writeCopy(copyJob(record, changes), isHeld);
    else if (isHeld()) {
      const running = { run, record, id: fields.id };
      this.#running.set(attempt, running);
      try {
        await this.#call(record, running);
        this.#running.delete(attempt);
        // A handler may return early when its signal aborts.
        isDone = !attempt.isInterrupted;
      } catch (error) {
        this.#running.delete(attempt);
        // A job that has ended with an error has not killed its worker.
        const failed = { ...fields, isSuspect: taken.deliveryCount >= failingDelivery };
        // An aborted run costs no attempt, also if its lock was renewed meanwhile.
        isDone = !attempt.isInterrupted && isHeld() && (await this.#retryOrGiveUp(record, failed, error, isHeld));
      }
    }
    this.#runs.end(run, isDone);
    if (isDone) run.taken.settle("accept");
    else if (!this.#isAbandoned) run.taken.settle("release");
  }

  async #handle(handler: (job: Job<Value>) => unknown, record: StoredJob, { run, id }: Running): Promise<unknown> {
    const { type } = this.#context;
    const { taken, attempt } = run;
    if (taken.deliveryCount >= failingDelivery)
      throw new Error("the job's worker was lost twice while the job ran alone");
    const preparing = prepareDeserialization({ key: bytes, value: type }, taken.raw);
    for (let pause = preparing; pause !== undefined; pause = this.#pacer.pause()) await pause;
    let value: Value;
    try {
      value = decodeValue(type, record.value, () => "the job", createRecordOrigin(type, "value", taken.raw.headers));
    } catch (error) {
      if (this.#options.onBadJob === "retry") throw error;
      throw new PermanentError(messageOf(error), { cause: error });
    }
    const runs = this.#runs;
    const dueTime = record.headers[dueTimeHeader];
    return handler({
      id,
      value,
      headers: headersForHandler(record),
      attempt: attempt.attempt,
      ...(dueTime && { dueAtMs: Number(dueTime.toString()) }),
      get signal() {
        return runs.signalOf(run);
      },
    });
  }

  #retryOrGiveUp(record: StoredJob, fields: JobFields, thrown: unknown, isHeld: () => boolean): Promise<boolean> {
    const { queue, world, logger, writer } = this.#context;
    const { id, attempt, isSuspect = false } = fields;
    const error = messageOfThrown(thrown).slice(0, errorCharactersMax);
    const logged = { queue, job: id, attempt, error: thrown };
    if (attempt >= this.#options.attempts || isPermanentError(thrown)) {
      logger.error(`A job is dead, because ${reasonForGivingUp(thrown)}`, logged);
      return writer.writeCopy(copyJob(record, { error, stack: stackOf(thrown), isSuspect }), isHeld, true);
    }
    const backoffMs = backoffAfter(attempt, this.#options.backoffMs, world.random);
    logger.warn("A job failed, and will be retried", { ...logged, backoffMs });
    const at = world.clock.nowMs() + backoffMs;
    return writer.writeCopy(copyJob(record, { error, attempt: attempt + 1, at, isSuspect }), isHeld);
  }
}
