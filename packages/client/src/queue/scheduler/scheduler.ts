/**
 * The scheduler of a queue, in the one worker that is elected. It replays the log, announces its lead there, and then
 * passes jobs to the workers as its schedule says.
 *
 * It stores nothing but records in the log, and learns of their effect by reading them. Whenever it doubts that its passes
 * have arrived, it announces a new lead, which voids them all.
 *
 * Invariant: it passes jobs only while the last lead that it has read is its own.
 */
import type { Timer } from "@samsa/env";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import { removeFinishedJobs } from "../finished-jobs.ts";
import { Checkpoints } from "./checkpoints.ts";
import {
  controlKey,
  countedJobsMin,
  countsKey,
  type LogEntry,
  type LogEvent,
  readyTopicOf,
  recordOfEvent,
} from "./job-events.ts";
import { isSilent, type JobState, type Run } from "./job-state.ts";
import { JobValues } from "./job-values.ts";
import type { LogFollower, LogListener } from "./log-follower.ts";
import type { UnfinishedJobs } from "./log-state.ts";
import type { PassWindow } from "./pass-window.ts";
import { recordOfPass } from "./passed-job.ts";
import { PlainBacklog } from "./plain-backlog.ts";
import { type GroupLimits, Schedule } from "./schedule.ts";

const chores = { intervalMs: 1000, retryMsMax: 4000 };
/** Each attempt that fails can leave a copy of all jobs in the log. */
const checkpointing = { intervalMs: 1000, retryMsMax: 3_600_000 };
const trimming = { intervalMs: 600_000, retryMsMax: 3_600_000 };
/** A pass that no worker has taken for this time may be lost. The time doubles while the workers are only busy. */
const patienceMsMin = 30_000;
const patienceMsMax = 600_000;
/** A silent worker gets this time after a doubt, because an outage or a step of the clock makes all runs look silent. */
const lastCallMs = 2000;
/** A worker reads a larger value from the log itself. */
const passedBytesMax = 16_384;
/** A timer does not follow the wall clock, as after a suspend. */
const sleepMsMax = 10_000;
/** The broker's clock may be behind by so much. */
const clockSkewMsMax = 60_000;

export interface SchedulerContext extends DelayMoverContext {
  readonly follower: LogFollower;
  readonly limits: GroupLimits;
  readonly window: PassWindow;
}

export class Scheduler implements LogListener {
  readonly #context: SchedulerContext;
  readonly #schedule: Schedule;
  readonly #values: JobValues;
  readonly #plainJobs: PlainBacklog;
  readonly #ending = new AbortController();
  readonly #stopping: Deadline;
  /** Undefined during the replay, while the new entries wait. */
  #unfinished: UnfinishedJobs | undefined;
  #waitingEntries: LogEntry[] = [];
  /** The name of this scheduler's last lead; undefined if it needs a new one. */
  #lead: { readonly name: string; offset: number } | undefined;
  /** The passes are written in order. */
  #passing: Promise<void> = Promise.resolve();
  #passedJobs = 0;
  #timer: { readonly atMs: number; readonly timer: Timer } | undefined;
  #oldestPass = { name: "", sinceMs: 0 };
  #patienceMs = patienceMsMin;
  #hasPublishedCounts = false;
  /** By how much the broker's clock is at least ahead of the monotonic one, according to the last entry. */
  #brokerAheadMs = Number.NEGATIVE_INFINITY;
  /** When the doubt about a silent run was stored. A sign replaces the run's object. */
  readonly #doubtedMs = new WeakMap<Run, number>();

  constructor(context: SchedulerContext) {
    this.#context = context;
    this.#stopping = new Deadline(context.world.clock, Number.POSITIVE_INFINITY, this.#ending.signal);
    this.#plainJobs = new PlainBacklog(context, this.#stopping, () => this.caughtUp());
    this.#schedule = new Schedule(context.limits);
    this.#values = new JobValues(context.kafka, context.queue);
  }

  /** Runs until the signal aborts, or the follower ends. */
  async run(signal: AbortSignal): Promise<void> {
    const { follower, queue } = this.#context;
    const end = (): void => this.ended();
    const stopListening = follower.listen(this);
    signal.addEventListener("abort", end);
    try {
      const unfinished = await this.#replay();
      const checkpoints = new Checkpoints(this.#context, follower, this.#values);
      void removeFinishedJobs(this.#context, () => this.#passedJobs, this.#ending.signal, readyTopicOf(queue));
      await Promise.all([
        this.#repeat(chores, "The scheduler cannot write to its log", () => this.#doChores(unfinished)),
        this.#repeat(checkpointing, "The scheduler cannot write a checkpoint, so its topic grows", () =>
          checkpoints.writeIfDue(unfinished, this.#stopping),
        ),
        this.#repeat(trimming, "Finished jobs cannot be deleted, so the scheduler's topic grows", () =>
          checkpoints.trim(this.#stopping),
        ),
      ]);
    } catch (error) {
      if (!this.#ending.signal.aborted) throw error;
    } finally {
      end();
      stopListening();
      signal.removeEventListener("abort", end);
    }
  }

  receive(entry: LogEntry): void {
    if (this.#unfinished === undefined) return void this.#waitingEntries.push(entry);
    const { event } = entry;
    this.#unfinished.apply(entry);
    this.#values.observe(entry);
    this.#brokerAheadMs = entry.timestamp - this.#context.world.clock.monotonicMs();
    if (event.kind === "lead") this.#schedule.forgetPasses(this.#unfinished.jobs);
    if (event.kind !== "start") return;
    this.#context.window.countStart();
    this.#patienceMs = patienceMsMin;
    if (event.group !== undefined) this.#schedule.countStart(event.group, this.#context.world.clock.nowMs());
  }

  caughtUp(): void {
    const { follower, window, world } = this.#context;
    const { control, position: pass } = follower;
    if (control.scheduler !== this.#lead?.name || control.isPaused || this.#ending.signal.aborted) return;
    const schedule = this.#schedule;
    const limits = window.limits(schedule.running.size, world.clock.monotonicMs(), () => this.#plainJobs.count());
    const jobs = schedule.pass(limits, pass, world.clock.nowMs());
    if (jobs.length > 0) this.#passing = this.#passing.then(() => this.#pass(jobs, pass, control.scheduler));
    this.#wakeAt(schedule.nextChangeMs);
  }

  ended(): void {
    this.#ending.abort();
    this.#timer?.timer.cancel();
  }

  async #replay(): Promise<UnfinishedJobs> {
    const { follower, limits, world } = this.#context;
    const { range, control, reader } = follower;
    if (range === undefined) throw new KafkaError("OFFSET_NOT_AVAILABLE", "the scheduler's log is not open");
    const unfinished = await reader.replay(range, control, this.#stopping);
    const sinceMs = limits.groupRate && world.clock.nowMs() - limits.groupRate.perMs - clockSkewMsMax;
    const start = (sinceMs === undefined ? undefined : await reader.offsetAt(sinceMs)) ?? range.end;
    for await (const entries of reader.entries({ ...range, start }, this.#stopping))
      for (const { event, timestamp } of entries)
        if (event.kind === "start" && event.group !== undefined) this.#schedule.countStart(event.group, timestamp);
    for (const job of unfinished.jobs.values()) this.#schedule.change(undefined, job);
    unfinished.onChange = (before, after) => this.#schedule.change(before, after);
    this.#unfinished = unfinished;
    for (const entry of this.#waitingEntries.splice(0)) this.receive(entry);
    return unfinished;
  }

  /** Never rejects. */
  async #pass(jobs: readonly JobState[], pass: number, scheduler: string): Promise<void> {
    const { queue, writer, logger } = this.#context;
    const fail = (error: unknown): void => {
      if (this.#lead?.name !== scheduler || this.#ending.signal.aborted) return;
      this.#lead = undefined;
      logger.warn("Jobs could not be passed to the workers, which will be retried", { queue, error });
    };
    try {
      const small = jobs.flatMap(({ bytes, valueOffset }) => (bytes <= passedBytesMax ? valueOffset : []));
      const contents = await this.#values.read(small, this.#stopping);
      if (this.#ending.signal.aborted) return;
      this.#passedJobs += jobs.length;
      for (const job of jobs)
        writer.writeEvent(recordOfPass(queue, job, { pass, scheduler }, contents.get(job.valueOffset))).catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  #wakeAt(atMs: number): void {
    if (atMs >= (this.#timer?.atMs ?? Number.POSITIVE_INFINITY)) return;
    const { clock } = this.#context.world;
    this.#timer?.timer.cancel();
    const timer = clock.setTimer(Math.min(sleepMsMax, Math.max(1, Math.ceil(atMs - clock.nowMs()))), () => {
      this.#timer = undefined;
      this.caughtUp();
    });
    this.#timer = { atMs, timer };
  }

  async #doChores({ jobs }: UnfinishedJobs): Promise<void> {
    const { follower, world } = this.#context;
    const { control, position } = follower;
    const isReplaced =
      this.#lead !== undefined && position > this.#lead.offset && control.scheduler !== this.#lead.name;
    if (this.#lead === undefined || isReplaced || this.#hasLostPatience()) return this.#announceLead();
    this.caughtUp();
    const nowMs = world.clock.nowMs();
    const writing: Promise<unknown>[] = [];
    const brokerMs = world.clock.monotonicMs() + this.#brokerAheadMs;
    for (const { id, run } of this.#schedule.running)
      if (run !== undefined && isSilent(run, brokerMs)) writing.push(this.#endSilentRun(id, run));
    // The last counts of a large queue say that it is small again.
    if (jobs.size >= countedJobsMin || this.#hasPublishedCounts) {
      const delayed = this.#schedule.countDelayedJobs(nowMs);
      writing.push(this.#write(countsKey, { kind: "counts", pending: jobs.size - delayed, delayed }));
    }
    this.#hasPublishedCounts = jobs.size >= countedJobsMin;
    await Promise.all(writing);
  }

  async #endSilentRun(id: string, run: Run): Promise<void> {
    const { clock } = this.#context.world;
    const doubtedMs = this.#doubtedMs.get(run);
    if (doubtedMs === undefined) {
      await this.#write(id, { kind: "doubt", pass: run.pass });
      this.#doubtedMs.set(run, clock.monotonicMs());
    } else if (clock.monotonicMs() - doubtedMs >= lastCallMs) await this.#write(id, { kind: "expire", pass: run.pass });
  }

  #hasLostPatience(): boolean {
    const { follower, world } = this.#context;
    const nowMs = world.clock.monotonicMs();
    const [oldest] = this.#schedule.passes;
    const name = oldest === undefined || follower.control.isPaused ? "" : oldest.join(" ");
    if (name === "" || name !== this.#oldestPass.name) this.#oldestPass = { name, sinceMs: nowMs };
    if (nowMs - this.#oldestPass.sinceMs < this.#patienceMs) return false;
    this.#patienceMs = Math.min(2 * this.#patienceMs, patienceMsMax);
    return true;
  }

  async #announceLead(): Promise<void> {
    const name = this.#context.world.random.bytes(9).toString("base64url");
    const lead = { name, offset: Number.POSITIVE_INFINITY };
    this.#lead = lead;
    try {
      lead.offset = (await this.#write(controlKey, { kind: "lead", scheduler: name })).offset;
    } catch (error) {
      this.#lead = undefined;
      throw error;
    }
  }

  #write(key: string, event: LogEvent): Promise<{ readonly offset: number }> {
    return this.#context.writer.writeEvent(recordOfEvent(this.#context.queue, key, event));
  }

  /** Rejects when the scheduler ends. Only the first failure in a row is a warning. */
  async #repeat({ intervalMs, retryMsMax }: typeof chores, failure: string, work: () => Promise<void>): Promise<never> {
    const { logger, queue } = this.#context;
    const stopping = this.#stopping;
    for (let failures = 0; ;) {
      try {
        await stopping.wait(work());
        failures = 0;
      } catch (error) {
        stopping.check();
        logger[failures++ === 0 ? "warn" : "debug"](failure, { queue, error });
      }
      await stopping.sleep(Math.min(intervalMs * 2 ** failures, retryMsMax));
    }
  }
}
