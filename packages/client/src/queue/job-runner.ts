/**
 * Runs the jobs that a worker has acquired: plain ones, and those that the scheduler has passed on.
 *
 * Invariant: a job is accepted only after its handler has succeeded, or its copy or its outcome is acknowledged.
 */

import { type Logger, messageOf, type World } from "@samsa/env";
import { CallContext } from "#callers";
import { traceRecordHandler } from "#traced-processing";
import { Deadline } from "../cluster/deadline.ts";
import { HandlerPacer } from "../consumer/handler-pacer.ts";
import { Attempt } from "../consumer/running/attempt.ts";
import { backoffAfter, reasonForGivingUp } from "../consumer/running/backoff.ts";
import { isPermanentError, PermanentError } from "../consumer/running/retries.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import type { RecordInProgress } from "../share-consumer/locked-records.ts";
import type { ShareConsumer, UndecodedRecordHandler } from "../share-consumer/share-consumer.ts";
import { messageOfThrown, stackOf } from "../stack-of.ts";
import { createRecordOrigin, prepareDeserialization } from "../values/prepare-record.ts";
import { bytes, decodeValue, type ValueType } from "../values/value-type.ts";
import type { HeldJob } from "./held-job.ts";
import { dueTimeHeader, errorCharactersMax, headersForHandler, type JobFields, type StoredJob } from "./job-record.ts";
import { failingDelivery, type JobRun, JobRuns } from "./job-runs.ts";
import { JobSlots } from "./job-slots.ts";
import type { JobWriter } from "./job-writer.ts";
import type { Job, WorkOptions } from "./queue-options.ts";
import { isRetryLater } from "./retry-later.ts";
import { SuspectJobs } from "./suspect-jobs.ts";

const rescueMsMax = 10_000;
const handOverMsMax = 2000;
const progressBytesMax = 4096;

export interface JobRunnerContext<Value> {
  readonly queue: string;
  readonly kafka: Kafka;
  readonly world: World;
  readonly logger: Logger;
  readonly writer: JobWriter;
  readonly type: ValueType<Value>;
}

/** The right to start one job under a rate limit. */
export interface Permit {
  /** Whether the permit is too old to be used now. */
  isLate(): boolean;
  giveBack(): void;
}

/** A pause and a rate limit. */
export interface StartGate {
  /** The most jobs that the worker should fetch now. */
  readonly jobsWanted: number;
  /** Called when the queue's share group has assigned partitions to the worker. */
  joined(): void;
  /** Whether a job may start. Otherwise it goes back to the queue. */
  admit(): boolean | Promise<Permit | false>;
  /** Called when `jobsWanted` may have risen. */
  onChange: (() => void) | undefined;
}

/** One of the worker's two consumers. */
export interface JobSource {
  readonly consumer: ShareConsumer<unknown, unknown>;
  readonly isOpen: () => boolean;
  /** Returns a promise instead if the record is no job that can run. That promise acknowledges the record. */
  readonly hold: (taken: RecordInProgress) => HeldJob | Promise<void>;
}

interface WorkSettings<Value>
  extends Required<Pick<WorkOptions, "concurrency" | "attempts" | "backoffMs" | "handlerTimeoutMs" | "onBadJob">> {
  readonly onDead: WorkOptions<Value>["onDead"];
}

interface Running {
  readonly run: JobRun;
  readonly job: HeldJob;
}

/** A job from its arrival on. */
interface Arrival {
  readonly taken: RecordInProgress;
  readonly job: HeldJob;
  hasSlot: boolean;
}

export class JobRunner<Value> {
  readonly #context: JobRunnerContext<Value>;
  readonly #options: WorkSettings<Value>;
  readonly #gate: StartGate;
  readonly #call: (record: StoredJob, running: Running) => unknown;
  readonly #callers = new CallContext<Attempt>();
  readonly #runs: JobRuns;
  readonly #slots: JobSlots;
  readonly #consumers = new Set<JobSource["consumer"]>();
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
    gate: StartGate,
    handler: (job: Job<Value>) => unknown,
    options: WorkSettings<Value>,
  ) {
    const { clock } = context.world;
    this.#context = context;
    this.#gate = gate;
    this.#options = options;
    this.#runs = new JobRuns(clock);
    this.#slots = new JobSlots(clock, options.concurrency, this.#consumers);
    this.#suspects = new SuspectJobs(context.kafka);
    this.#pacer = new HandlerPacer(clock);
    gate.onChange = () => this.#slots.wake();
    const call = (_record: StoredJob, running: Running): Promise<unknown> => {
      const { attempt } = running.run;
      const handling = this.#callers.run(attempt, () => this.#handle(handler, running));
      return attempt.within(clock, options.handlerTimeoutMs, handling, () => "the job");
    };
    this.#call = traceRecordHandler(call, context.queue);
  }

  /** Whether the caller belongs to the handler of a running job. */
  get isCalling(): boolean {
    const attempt = this.#callers.current;
    return attempt !== undefined && this.#running.has(attempt);
  }

  /** Runs the jobs of the source until `stopping` has aborted, and those that it has acquired have ended. */
  async runJobsOf(source: JobSource, waitsLongWhenIdle: boolean, stopping: AbortSignal): Promise<void> {
    const { consumer } = source;
    const handler: UndecodedRecordHandler = {
      recordsWanted: () =>
        this.#slots.wanted(consumer, {
          heldMax: this.#suspects.jobsMax,
          extra: this.#runs.countExpectedRedeliveries(consumer),
          jobsMax: source.isOpen() ? this.#gate.jobsWanted : 0,
        }),
      assigned: () => this.#gate.joined(),
      mayWait: () => !this.#slots.hasPrecedence(consumer),
      responded: (isFull) => this.#slots.responded(consumer, isFull),
      absorb: (taken) => this.#runs.absorb(taken),
      run: (taken) => {
        const job = source.hold(taken);
        return job instanceof Promise ? job : this.#receive(consumer, { taken, job, hasSlot: false });
      },
    };
    this.#consumers.add(consumer);
    await consumer
      .runUndecoded(handler, { waitsLongWhenIdle }, stopping)
      .finally(() => this.#consumers.delete(consumer));
  }

  /** The running jobs are left to other workers; closing the consumers releases them. Never rejects. */
  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    const handOvers = Array.from(this.#running.values(), async ({ run: { taken, attempt }, job }) => {
      attempt.interrupt("the queue is closed");
      if (await job.handOver(taken)) taken.settle("accept");
    });
    await new Deadline(this.#context.world.clock, handOverMsMax).wait(Promise.all(handOvers));
  }

  /** Never rejects. */
  async #receive(consumer: JobSource["consumer"], arrival: Arrival): Promise<void> {
    const { taken, job } = arrival;
    this.receivedJobs++;
    const acquiring = this.#slots.acquire(consumer, job.isUrgent);
    arrival.hasSlot = acquiring === true || (await acquiring);
    this.#heldJobs++;
    if (taken.deliveryCount >= failingDelivery) await this.#rescue(consumer, arrival);
    else {
      const heldMax = this.#suspects.jobsMax;
      if (arrival.hasSlot) this.#suspects.receive(taken, job.fields.isSuspect === true, this.#running.size > 0);
      if (this.#suspects.jobsMax > heldMax) this.#slots.wake();
      if (this.#suspects.hasTurn(taken)) await this.#untilAlone();
      else if (this.#rescues.size > 0 || taken.deliveryCount > 1) await this.#untilRescued();
      await this.#run(consumer, arrival);
      this.#suspects.release(taken);
    }
    this.#releaseSlot(arrival);
    if (--this.#heldJobs === 1) this.#onAlone?.();
  }

  #releaseSlot(arrival: Arrival): void {
    if (arrival.hasSlot) this.#slots.release();
    arrival.hasSlot = false;
  }

  /**
   * Other jobs wait until this one is copied and accepted. If their handlers kill the process too, the broker would
   * otherwise reach its delivery limit, and discard the job.
   */
  async #rescue(consumer: JobSource["consumer"], arrival: Arrival): Promise<void> {
    const rescuing = this.#run(consumer, arrival).then(() => this.#flush());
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

  async #flush(): Promise<void> {
    await Promise.allSettled(Array.from(this.#consumers, (consumer) => consumer.flush({ timeoutMs: rescueMsMax })));
  }

  /** Returns the changes with which the job is put back instead of run, or undefined if it runs. */
  #changesInsteadOfRun({ taken, job: { fields }, hasSlot }: Arrival): Partial<JobFields> | undefined {
    const { queue, world, logger } = this.#context;
    const nowMs = world.clock.nowMs();
    if (fields.at > nowMs) return {};
    if (taken.deliveryCount < failingDelivery) {
      const delayMs = hasSlot ? this.#suspects.putBackMs(taken, fields.isSuspect === true) : 0;
      return delayMs === undefined ? undefined : { at: delayMs > 0 ? nowMs + delayMs : fields.at };
    }
    if (fields.isSuspect) return undefined;
    logger.warn("A job's worker was lost twice, so the job will run alone", { queue, job: fields.id });
    return { isSuspect: true };
  }

  async #run(consumer: JobSource["consumer"], arrival: Arrival): Promise<void> {
    const { taken, job } = arrival;
    // A job that must begin in the log is paced after that, so that the starts of one fetch share a request.
    if (job.begin === undefined)
      for (let pause = this.#pacer.pause(); pause !== undefined; pause = this.#pacer.pause()) await pause;
    // While the job waited for its slot, its lock may have been lost, or another delivery of it may have started.
    if (taken.locked.isLost) return taken.supersede();
    if (this.#runs.absorb(taken)) return;
    const attempt = new Attempt(job.fields.attempt);
    const run = this.#runs.begin(taken, attempt, consumer);
    const isHeld = (): boolean =>
      !run.taken.locked.isLost && !run.taken.isSettled && !this.#isAbandoned && job.isWanted;
    const changes = this.#changesInsteadOfRun(arrival);
    // A pause and a rate are for the calls of the handler.
    const isFree = job.hasKilledWorkers || job.fields.deadAfter !== undefined;
    let step: "ask" | "call" | "put back" | "release" = changes === undefined ? "ask" : "put back";
    while (step === "ask") {
      const asking = isFree || this.#gate.admit();
      const permit = asking instanceof Promise ? await asking.finally(() => this.#slots.wake()) : asking;
      if (permit === false) step = "put back";
      else if (!isHeld() || (job.begin !== undefined && !(await job.begin(attempt)))) step = "release";
      else {
        if (job.begin !== undefined || permit !== true)
          for (let pause = this.#pacer.pause(); pause !== undefined; pause = this.#pacer.pause()) await pause;
        if (!isHeld() || job.isLate?.()) step = "release";
        else if (permit === true || !permit.isLate()) step = "call";
        // A job that has begun counts as running, so it must not wait for another permit.
        else if (job.begin !== undefined) step = "release";
      }
      if (step !== "call" && typeof permit === "object") permit.giveBack();
    }
    let outcome: Promise<boolean> | boolean = step === "put back" && job.putBack(changes ?? {}, isHeld);
    if (step === "call") {
      const running = { run, job };
      this.#running.set(attempt, running);
      try {
        const result = await this.#call(job.record, running);
        this.#running.delete(attempt);
        // A handler may return early when its signal aborts.
        outcome = !attempt.isInterrupted && job.complete(result);
        // The next job can be fetched while the outcome is stored.
        if (outcome instanceof Promise && !this.#suspects.hasTurn(taken)) this.#releaseSlot(arrival);
      } catch (error) {
        this.#running.delete(attempt);
        // The scheduler's log judges the retry of a job that has begun there, so that needs no lock.
        const mayRetry = job.begin === undefined ? isHeld() : job.isWanted;
        // An aborted run costs no attempt, also if its lock was renewed meanwhile.
        outcome = !attempt.isInterrupted && mayRetry && this.#retryOrGiveUp(job, error, isHeld);
      }
    }
    const isDone = outcome === true || (await outcome) || (await job.release());
    this.#runs.end(run, isDone);
    if (isDone) run.taken.settle("accept");
    else if (!this.#isAbandoned) run.taken.settle("release");
  }

  async #handle(handler: (job: Job<Value>) => unknown, { run, job }: Running): Promise<unknown> {
    const { type } = this.#context;
    const { raw, record, fields } = job;
    const { id, attempt, group, deadAfter, error = "" } = fields;
    if (job.hasKilledWorkers) throw new Error("the job's worker was lost twice while the job ran alone");
    if (job.refusal !== undefined) throw job.refusal;
    const preparing = prepareDeserialization({ key: bytes, value: type }, raw);
    for (let pause = preparing; pause !== undefined; pause = this.#pacer.pause()) await pause;
    let value: Value | undefined;
    try {
      value = decodeValue(type, record.value, () => "the job", createRecordOrigin(type, "value", raw.headers));
    } catch (cause) {
      if (deadAfter === undefined)
        throw this.#options.onBadJob === "retry" ? cause : new PermanentError(messageOf(cause), { cause });
    }
    const headers = headersForHandler(record);
    if (deadAfter !== undefined)
      return this.#options.onDead?.({ id, value, headers, attempts: deadAfter, error, ...(group && { group }) });
    const runs = this.#runs;
    const dueTime = record.headers[dueTimeHeader];
    return handler({
      id,
      value: value as Value,
      headers,
      attempt,
      progress: job.progress === undefined ? formatProgress : (progress) => job.progress?.(formatProgress(progress)),
      ...(group && { group }),
      ...(dueTime && { dueAtMs: Number(dueTime.toString()) }),
      get signal() {
        return runs.signalOf(run);
      },
    });
  }

  #retryOrGiveUp(job: HeldJob, thrown: unknown, isHeld: () => boolean): Promise<boolean> | boolean {
    const { queue, world, logger } = this.#context;
    const { id, attempt, deadAfter } = job.fields;
    // A job that has ended with an error has not killed its worker.
    const isSuspect = job.hasKilledWorkers;
    if (isRetryLater(thrown))
      return job.retry({ at: world.clock.nowMs() + Math.max(0, Math.ceil(thrown.afterMs)), isSuspect }, isHeld);
    // The notice of a dead job keeps the error of that job.
    const error = deadAfter === undefined ? messageOfThrown(thrown).slice(0, errorCharactersMax) : job.fields.error;
    const logged = { queue, job: id, attempt, error: thrown };
    if (attempt >= this.#options.attempts || isPermanentError(thrown)) {
      if (!isHeld()) return false;
      const what = deadAfter === undefined ? "A job is dead" : "onDead is not called again";
      logger.error(`${what}, because ${reasonForGivingUp(thrown)}`, logged);
      return deadAfter !== undefined || job.die({ error, stack: stackOf(thrown), isSuspect }, isHeld);
    }
    const backoffMs = backoffAfter(attempt, this.#options.backoffMs, world.random);
    logger.warn(`${deadAfter === undefined ? "A job" : "onDead"} failed, and will be retried`, {
      ...logged,
      backoffMs,
    });
    return job.retry({ error, attempt: attempt + 1, at: world.clock.nowMs() + backoffMs, isSuspect }, isHeld);
  }
}

function formatProgress(progress: unknown): string {
  const json = JSON.stringify(progress) ?? "null";
  if (Buffer.byteLength(json) <= progressBytesMax) return json;
  throw new KafkaError("MESSAGE_TOO_LARGE", `the progress of a job may have at most ${progressBytesMax} bytes as JSON`);
}
