/**
 * A job that the scheduler has passed to the workers, and one worker's run of it.
 *
 * The run is `passed`, `claiming` while the worker waits to read its own start in the log, `running`, or `over` when
 * the job is cancelled or has gone to another run.
 *
 * Invariants: the handler is called only if the start counts in the log, the pass is from the current scheduler, and the
 * queue is not paused. A pass is accepted only after the log has its outcome, its release or a doubt. Only the worker of
 * a run releases it, so the job keeps its place in its group for as long as that worker gives signs.
 */
import { messageOf, type Timer } from "@samsa/env";
import { Deadline } from "../../cluster/deadline.ts";
import type { RawRecord } from "../../consumer/reading/batches/raw-record.ts";
import type { Attempt } from "../../consumer/running/attempt.ts";
import { PermanentError } from "../../consumer/running/retries.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { RecordInProgress } from "../../share-consumer/locked-records.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import { type HeldJob, recordOf } from "../held-job.ts";
import { copyJob, headersOfJob, type JobFields, readJobFields, type StoredJob } from "../job-record.ts";
import { failingDelivery } from "../job-runs.ts";
import {
  type EventContent,
  type EventRecord,
  eventHeader,
  isJobEntry,
  type JobEvent,
  type LogEntry,
  parseObject,
  type RunEvent,
  readyTopicOf,
  recordOfEvent,
} from "./job-events.ts";
import { applyToJob, createJob, type JobState, signIntervalMs } from "./job-state.ts";
import { fetchRecords } from "./job-values.ts";
import type { LogFollower, LogListener } from "./log-follower.ts";
import type { StartMargin } from "./start-margin.ts";

const passHeader = "samsa.job.pass";
/** As with a plain job, two losses make a job a suspect, and two more fail its attempt. */
const suspectLosses = failingDelivery - 1;
const progressIntervalMs = 100;
const resultBytesMax = 65_536;
/** A job that cannot start here is held for at most this time, so that it does not circle between the workers. */
const holdMsMax = 1000;

interface Pass {
  readonly pass: number;
  readonly scheduler: string;
  readonly losses: number;
  /** Present if the worker has to read the value from the log. */
  readonly valueOffset?: number | undefined;
}

/** The first start with a pass that was not void. */
interface Start {
  readonly offset: number;
  /** False in a pause, and for the pass of a former scheduler. */
  readonly mayRun: boolean;
  /** The offset of the add that has replaced the job's value since the pass. */
  readonly replacedAt: number | undefined;
}

export function recordOfPass(
  queue: string,
  job: JobState,
  { pass, scheduler }: Pick<Pass, "pass" | "scheduler">,
  content: EventContent | undefined,
): EventRecord {
  const { id, at, attempt, priority, losses } = job;
  const { value = null, headers: given = [] } = content ?? {};
  const fields = { id, at, attempt, priority, group: job.group || undefined, isSuspect: losses >= suspectLosses };
  const headers = headersOfJob({ ...fields, error: undefined, key: null, value, headers: given });
  const passed: Pass = { pass, scheduler, losses, valueOffset: content === undefined ? job.valueOffset : undefined };
  headers.push({ key: passHeader, value: JSON.stringify(passed) });
  return { topic: readyTopicOf(queue), partition: 0, key: id, value, headers };
}

export class PassedJob implements HeldJob, LogListener {
  readonly #context: DelayMoverContext;
  readonly #follower: LogFollower;
  readonly #margin: StartMargin;
  readonly #taken: RecordInProgress;
  readonly #pass: Pass;
  #state: "passed" | "claiming" | "running" | "over" = "passed";
  /** The job's fold from this run's start on. */
  #job: JobState | undefined;
  #claimed: ((start: Start | undefined) => void) | undefined;
  /** Whether the start in the log is this worker's. */
  #hasRun = false;
  #isLate: (() => boolean) | undefined;
  #attempt: Attempt | undefined;
  #stopListening: (() => void) | undefined;
  #signTimer: Timer | undefined;
  #progress: { readonly timer: Timer; unsent: string | undefined } | undefined;
  raw: RawRecord;
  record: StoredJob;
  fields: JobFields;
  refusal: Error | undefined;

  constructor(context: DelayMoverContext, follower: LogFollower, margin: StartMargin, taken: RecordInProgress) {
    this.#margin = margin;
    this.#context = context;
    this.#follower = follower;
    this.#taken = taken;
    this.raw = taken.raw;
    this.record = recordOf(taken, taken.raw);
    this.fields = readJobFields(this.record);
    const pass = parseObject(this.record.headers[passHeader]);
    this.#pass = Number.isSafeInteger(pass?.pass) ? (pass as unknown as Pass) : { pass: -1, scheduler: "", losses: 0 };
  }

  get isUrgent(): boolean {
    return (this.fields.priority ?? 0) < 0;
  }

  get hasKilledWorkers(): boolean {
    return this.fields.isSuspect === true && this.#pass.losses >= 2 * suspectLosses;
  }

  get isWanted(): boolean {
    return this.#state !== "over";
  }

  /** A redelivered pass may have been started by a worker that is lost. Only the log knows. */
  get isVoid(): boolean {
    const { changes, control, position, isOpen } = this.#follower;
    const { pass, scheduler } = this.#pass;
    if (this.#taken.deliveryCount > 1 || !isOpen) return true;
    return !changes.mayStart(this.fields.id, pass) || (pass <= position && scheduler !== control.scheduler);
  }

  isLate(): boolean {
    return this.#isLate?.() === true;
  }

  async begin(attempt: Attempt): Promise<boolean> {
    if (this.isVoid) return false;
    const { id, group } = this.fields;
    const { pass, valueOffset } = this.#pass;
    const claiming = new Promise<Start | undefined>((resolve) => {
      this.#claimed = resolve;
    });
    this.#state = "claiming";
    this.#attempt = attempt;
    this.#isLate = this.#margin.begin();
    this.#stopListening = this.#follower.listenToKey(id, this);
    this.#scheduleSign();
    try {
      const [{ offset }, start] = await Promise.all([this.#write({ kind: "start", pass, group }), claiming]);
      // After a change of the leader, two workers can have the same pass.
      this.#hasRun = start?.offset === offset;
      if (!this.#hasRun || !start?.mayRun) return false;
      const from = start.replacedAt ?? valueOffset;
      if (from !== undefined) await this.#readValue(from, start.replacedAt !== undefined);
      return true;
    } catch (error) {
      this.#warn("A job could not be started, which will be retried", error);
      await this.#sleep(holdMsMax);
      return false;
    }
  }

  receive(entry: LogEntry): void {
    if (!isJobEntry(entry)) return;
    const { event } = entry;
    if (this.#state === "claiming") this.#judgeStart(entry);
    else if (event.kind === "doubt" && event.pass === this.#pass.pass) this.#sign(undefined);
    else if (this.#state === "running") this.#followRun(entry);
  }

  #followRun(entry: LogEntry<JobEvent>): void {
    this.#job = applyToJob(this.#job, entry);
    const run = this.#job?.run;
    if (run?.pass === this.#pass.pass && run.afterwards !== "cancel") return;
    this.#state = "over";
    this.#attempt?.interrupt(
      entry.event.kind === "cancel" ? "the job is cancelled" : "the job has gone to another worker",
    );
  }

  ended(): void {
    if (this.#state === "claiming") this.#state = "over";
    this.#claimed?.(undefined);
  }

  progress(json: string): void {
    if (this.#state !== "running") return;
    if (this.#progress !== undefined) {
      this.#progress.unsent = json;
      return;
    }
    this.#sign(json);
    const timer = this.#context.world.clock.setTimer(progressIntervalMs, () => {
      const unsent = this.#progress?.unsent;
      this.#progress = undefined;
      if (unsent !== undefined) this.progress(unsent);
    });
    this.#progress = { timer, unsent: undefined };
  }

  /** A result that cannot be stored must not run the job again. */
  async complete(result: unknown): Promise<boolean> {
    const event = { kind: "complete", pass: this.#pass.pass } as const;
    this.#stop();
    try {
      const json = JSON.stringify(result) as string | undefined;
      if (json !== undefined && Buffer.byteLength(json) > resultBytesMax)
        throw new KafkaError("MESSAGE_TOO_LARGE", `it has more than ${resultBytesMax} bytes`);
      await this.#write(event, json);
      return true;
    } catch (error) {
      return this.#end({ ...event, error: `The result was not stored: ${messageOf(error).slice(0, 200)}` });
    }
  }

  retry({ at = 0, attempt = this.fields.attempt, error, isSuspect }: Partial<JobFields>): Promise<boolean> {
    return this.#end({
      kind: "retry",
      pass: this.#pass.pass,
      at,
      attempt,
      error,
      losses: isSuspect ? suspectLosses : 0,
    });
  }

  async die(changes: Partial<JobFields>, isHeld: () => boolean): Promise<boolean> {
    const dead = { ...copyJob(this.record, { ...this.fields, ...changes }), key: null };
    if (!(await this.#context.writer.writeCopy(dead, isHeld, true))) return false;
    return this.#end({ kind: "die", pass: this.#pass.pass, error: changes.error ?? "" });
  }

  async putBack({ at = this.fields.at }: Partial<JobFields>): Promise<boolean> {
    const leftMs = at - this.#context.world.clock.nowMs();
    if (leftMs > 0) await this.#sleep(Math.min(leftMs, holdMsMax));
    return this.release();
  }

  /** Returns the job to the scheduler, unless another worker runs it. */
  release(): Promise<boolean> {
    return this.#end({ kind: this.#hasRun ? "release" : "doubt", pass: this.#pass.pass });
  }

  handOver(): Promise<boolean> {
    return this.release();
  }

  /** The first start with this pass decides, because it voids the later ones. */
  #judgeStart(entry: LogEntry<JobEvent>): void {
    const { key, event, offset } = entry;
    const { pass, scheduler } = this.#pass;
    if (event.kind !== "start" || event.pass !== pass) return;
    const { changes, control } = this.#follower;
    const counts = changes.mayStart(key, pass);
    this.#job = counts ? applyToJob({ ...createJob(entry, {}), voidBelow: 0 }, entry) : undefined;
    const mayRun = scheduler === control.scheduler && !control.isPaused;
    this.#state = this.#job?.run !== undefined && mayRun ? "running" : "over";
    this.#claimed?.(this.#job?.run && { offset, mayRun, replacedAt: changes.findReplacement(key, pass) });
  }

  async #readValue(offset: number, isReplaced: boolean): Promise<void> {
    const { kafka, queue, world } = this.#context;
    const [raw] = await fetchRecords(kafka, queue, offset, new Deadline(world.clock, Number.POSITIVE_INFINITY));
    if (raw === undefined) {
      this.refusal = new PermanentError("the job's value was deleted from its topic");
      return;
    }
    this.raw = raw;
    this.record = recordOf(this.#taken, raw);
    const priority = Number(parseObject(this.record.headers[eventHeader])?.priority ?? 0);
    if (isReplaced) this.fields = { ...this.fields, attempt: 1, priority, isSuspect: false };
  }

  #scheduleSign(): void {
    const sign = (): void => {
      this.#sign(undefined);
      this.#scheduleSign();
    };
    this.#signTimer = this.#context.world.clock.setTimer(signIntervalMs, sign, { background: true });
  }

  /** A sign that is lost is made up for by the next one. */
  #sign(progress: string | undefined): void {
    this.#write({ kind: "progress", pass: this.#pass.pass }, progress).catch(() => {});
  }

  #stop(): void {
    if (this.#progress?.unsent !== undefined) this.#sign(this.#progress.unsent);
    this.#progress?.timer.cancel();
    this.#progress = undefined;
    this.#signTimer?.cancel();
    this.#stopListening?.();
    this.#stopListening = undefined;
    this.#state = "over";
    this.#claimed?.(undefined);
  }

  /** Resolves with whether the event is stored, and never rejects. Otherwise the pass comes again, as that of a lost worker. */
  async #end(event: RunEvent): Promise<boolean> {
    this.#stop();
    try {
      await this.#write(event);
      return true;
    } catch (error) {
      this.#warn("The end of a job could not be stored, so the job may run again", error);
      return false;
    }
  }

  #write(event: RunEvent, value: string | null = null): Promise<{ readonly offset: number }> {
    const { queue, writer } = this.#context;
    return writer.writeEvent(recordOfEvent(queue, this.fields.id, event, { value, headers: [] }));
  }

  #sleep(delayMs: number): Promise<void> {
    return new Deadline(this.#context.world.clock, delayMs).sleep(delayMs);
  }

  #warn(message: string, error: unknown): void {
    if (KafkaError.is(error) && error.code === "CLOSED") return;
    this.#context.logger.warn(message, { queue: this.#context.queue, job: this.fields.id, error });
  }
}
