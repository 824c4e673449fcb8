/**
 * Decides when this server writes an epoch. There are two ways to get the epoch's offsets. A connector's *boundary*,
 * the ends of its topics between two database transactions, arrives by itself and costs no request. A *sample* asks the
 * brokers for the ends of all sources. The server samples only if a task has fetched records that no connector has
 * reported, if a reader needs a sample, or if the last sample is old.
 *
 * Invariant: a server writes one epoch at a time. Samples are numbered, so a caller can wait for a sample that began
 * after its call.
 */

import assert from "node:assert";
import { areSameEnds, coversEnds, type TopicEnds } from "@samsa/client/internals";
import { messageOf, type Timer } from "@samsa/env";
import { clockSkewMsMax, isValidAt } from "../views/task/barriers.ts";
import type { ClockSample } from "./epoch-log.ts";
import { epochIntervalMs } from "./epoch-pacing.ts";
import { isLoaded } from "./log-tails.ts";
import type { ServiceEpochs } from "./service-epochs.ts";

/** The time between samples of idle sources. These samples find added partitions, and confirm that nothing is new. */
export const quietIntervalMs = { watched: 1000, unwatched: 4000 } as const;
const sampleIntervalMsMin = 20;
/** A task can fetch a connector's records before their progress has arrived. */
const progressWaitMs = 50;
const never = Number.POSITIVE_INFINITY;

/** All times are of the monotonic clock. */
export class EpochWriter {
  /** Why there are no new epochs. */
  problem: string | undefined;
  /** The number of the last sample that the newest epoch includes. */
  confirmedCount = 0;
  /** When the last sample began. */
  sampledMs: number = Number.NEGATIVE_INFINITY;
  readonly #epochs: ServiceEpochs;
  /** The shortest intervals that were requested since the last write began. */
  #requestedMs = { sample: never, boundary: never };
  /** The ends that tasks have fetched in the topics of connectors, until a progress record accounts for them. */
  readonly #unreported = new Map<string, { readonly ends: readonly number[]; readonly sinceMs: number }>();
  #begunCount = 0;
  /** The number of the last sample that must have the current time. */
  #timedCount = 0;
  /** The number of the last sample whose epoch must be for all views. */
  #fullCount = 0;
  #retryAtMs = 0;
  /** When a SELECT last read a view. */
  #readMs = Number.NEGATIVE_INFINITY;
  #isWriting = false;
  #timer: (Timer & { readonly dueMs: number }) | undefined;

  constructor(epochs: ServiceEpochs) {
    this.#epochs = epochs;
    epochs.closing.addEventListener("abort", () => this.#timer?.cancel());
  }

  /** Requests a sample at most `intervalMs` after the newest epoch. */
  request(intervalMs: number): void {
    if (intervalMs >= this.#requestedMs.sample) return;
    this.#requestedMs.sample = intervalMs;
    this.schedule();
  }

  /** Requests an epoch for all views. Returns the number of a sample that begins after the call. */
  requestFull(needsClock: boolean): number {
    const number = this.#begunCount + 1;
    this.#fullCount = number;
    if (needsClock) this.#timedCount = number;
    this.request(0);
    return number;
  }

  /** A reader that polls must not wait long for the records of an added partition. */
  noteRead(): void {
    const [nowMs, lastMs] = [this.#epochs.clock.monotonicMs(), this.#readMs];
    this.#readMs = nowMs;
    if (nowMs - lastMs >= quietIntervalMs.unwatched) this.schedule();
  }

  noteBoundary(): void {
    const { log, boundaries, pacing } = this.#epochs;
    const newest = log.recent.at(-1)?.ends;
    const hasChanged = (topic: string): boolean => {
      const ends = boundaries.known(topic, newest?.get(topic)?.length ?? 0)?.ends;
      return ends !== undefined && !areSameEnds(ends, newest?.get(topic));
    };
    for (const [topic, { ends }] of this.#unreported)
      if (coversEnds(boundaries.writtenOf(topic), ends)) this.#unreported.delete(topic);
    this.#requestedMs.boundary = Math.min(this.#requestedMs.boundary, pacing.intervalMsOf(hasChanged));
    this.schedule();
  }

  /** Takes the last stable offsets that a task has got with its fetches. */
  noteFetched(fetched: TopicEnds): void {
    const { log, boundaries, pacing, clock } = this.#epochs;
    const changed: string[] = [];
    for (const [topic, ends] of fetched) {
      if (!log.sample?.boundaries.has(topic)) {
        if (!areSameEnds(ends, log.recent.at(-1)?.ends.get(topic))) changed.push(topic);
      } else if (!coversEnds(boundaries.writtenOf(topic), ends)) {
        const sinceMs = this.#unreported.get(topic)?.sinceMs ?? clock.monotonicMs();
        this.#unreported.set(topic, { ends, sinceMs });
      }
    }
    if (changed.length > 0) this.request(pacing.intervalMsOf((topic) => changed.includes(topic)));
    else if (this.#unreported.size > 0) this.schedule();
  }

  /** Must be called after each epoch or step, because either can make another epoch due. */
  schedule(): void {
    const { log, clock, closing, versions } = this.#epochs;
    if (this.#isWriting || closing.aborted || !isLoaded(log.tail) || versions.size === 0) return;
    const [nowMs, sampleAtMs] = [clock.monotonicMs(), this.#sampleAtMs()];
    const dueMs = Math.max(this.#retryAtMs, Math.min(sampleAtMs, this.#boundaryAtMs()));
    if (dueMs <= nowMs) return void this.#write(sampleAtMs <= nowMs);
    if (this.#timer !== undefined && this.#timer.dueMs <= dueMs) return;
    this.#timer?.cancel();
    const timer = clock.setTimer(Math.ceil(dueMs - nowMs), () => {
      this.#timer = undefined;
      this.schedule();
    });
    this.#timer = { dueMs, cancel: () => timer.cancel() };
  }

  /** A full epoch must follow a partial epoch. */
  #boundaryAtMs(): number {
    const { log, pacing } = this.#epochs;
    return Math.min(pacing.dueMs(this.#requestedMs.boundary), log.recent.at(-1)?.only ? pacing.fullAtMs : never);
  }

  #sampleAtMs(): number {
    const { pacing, clock } = this.#epochs;
    const { sampledMs } = this;
    if (this.#requestedMs.sample === 0) return 0;
    const requestedAtMs = Math.max(pacing.dueMs(this.#requestedMs.sample), sampledMs + sampleIntervalMsMin);
    // During a pause, no task may report new records. Local tasks do not fetch, and the task of an urgent view can be
    // on another server.
    if (sampledMs < pacing.pauseEndMs)
      return pacing.urgentTopics.length === 0
        ? pacing.pauseEndMs
        : Math.min(pacing.pauseEndMs, requestedAtMs, sampledMs + epochIntervalMs);
    const clockAtMs = Math.max(
      clock.monotonicMs() + this.#sampleClock().dueInMs,
      Math.max(sampledMs, pacing.arrivedMs) + epochIntervalMs,
    );
    let checkAtMs = sampledMs + quietIntervalMs[this.#isWatched ? "watched" : "unwatched"];
    for (const { sinceMs } of this.#unreported.values()) checkAtMs = Math.min(checkAtMs, sinceMs + progressWaitMs);
    return Math.min(
      requestedAtMs,
      clockAtMs,
      Math.max(checkAtMs, Math.min(pacing.fullAtMs, checkAtMs + epochIntervalMs)),
    );
  }

  /**
   * Whether a remote task may have records that only a sample would find. Its owner cannot be relied on to add them,
   * because the owner's samples would always lose the race against this server's quicker epochs from boundaries.
   */
  get #mayLackRecords(): boolean {
    const { log, clock, versions } = this.#epochs;
    if (clock.monotonicMs() - this.sampledMs < epochIntervalMs) return false;
    const remote = [...versions].filter(({ task, isPaused }) => task === undefined && !isPaused);
    return remote.some(({ sourceTopics }) => sourceTopics.some((topic) => !log.sample?.boundaries.has(topic)));
  }

  /** Whether samples must be frequent, as for watermarks, or for readers of topics that no connector reports. */
  get #isWatched(): boolean {
    const { log, pacing, clock, versions } = this.#epochs;
    const { sample } = log;
    if (sample === undefined || !sample.isSteady || this.problem !== undefined) return true;
    // A view with a watermark closes windows by the time that samples confirm.
    if ([...versions].some(({ isTimed }) => isTimed)) return true;
    const isRead = clock.monotonicMs() - this.#readMs < quietIntervalMs.unwatched;
    if (isRead && [...sample.ends.keys()].some((topic) => !sample.boundaries.has(topic))) return true;
    return pacing.intervalMsOf((topic) => !sample.boundaries.has(topic)) < epochIntervalMs;
  }

  /** Chooses the value of `now()` for the next epoch. Time alone needs an epoch only when a view's rows would change. */
  #sampleClock(): ClockSample {
    const { log, views } = this.#epochs;
    const nowMs = this.#epochs.nowMs();
    const lastMs = log.recent.at(-1)?.clockMs ?? 0;
    const clockMs = nowMs < lastMs - clockSkewMsMax ? nowMs : Math.max(nowMs, lastMs);
    let dueInMs = Number.POSITIVE_INFINITY;
    for (const { steps } of views.values()) {
      const step = steps.at(-1);
      // A view whose rows do not hold at the newest epoch already has an epoch to take. A paused view never takes that
      // epoch, and must not cause further epochs.
      if (step?.clock !== undefined && isValidAt(step, lastMs))
        dueInMs = Math.min(dueInMs, isValidAt(step, clockMs) ? step.clock[1] - clockMs : 0);
    }
    return { clockMs, isDue: dueInMs === 0, dueInMs };
  }

  async #write(isSampleDue: boolean): Promise<void> {
    const { kafka, log, tails, clock, logger, closing } = this.#epochs;
    this.#isWriting = true;
    try {
      // The caller may be in the middle of a change. Waiting also lets other requests of this turn share the epoch.
      await undefined;
      const isCurrent = await this.#update(isSampleDue);
      // Two servers that retry in step would invalidate each other's records again.
      this.#retryAtMs = isCurrent ? 0 : clock.monotonicMs() + kafka.cluster.world.random.integer(sampleIntervalMsMin);
    } catch (error) {
      if (this.problem === undefined && !closing.aborted) logger.warn(`Views cannot advance: ${messageOf(error)}`);
      this.problem = messageOf(error);
      if (kafka.cluster.metadata.errors.has(log.tail.topic)) tails.restart(log.tail);
      this.#retryAtMs = clock.monotonicMs() + quietIntervalMs.watched;
    }
    this.#isWriting = false;
    this.schedule();
  }

  /** Returns false if another server's record came first. */
  async #update(isSampleDue: boolean): Promise<boolean> {
    const { log, pacing, closing } = this.#epochs;
    const [requestedMs, topics, clock] = [this.#requestedMs, [...this.#epochs.sourceTopics], this.#sampleClock()];
    this.#requestedMs = { sample: never, boundary: never };
    const isFull = this.confirmedCount < this.#fullCount || (requestedMs.sample === 0 && !pacing.isPausing);
    const only = isFull ? undefined : pacing.only;
    const needsSample = isSampleDue || requestedMs.sample < never || clock.isDue || this.problem !== undefined;
    const advancing =
      needsSample || this.#mayLackRecords ? undefined : log.advance(topics, clock.clockMs, closing, only);
    if (advancing !== undefined) {
      const isCurrent = await advancing;
      if (!isCurrent) this.#requestedMs.boundary = Math.min(this.#requestedMs.boundary, requestedMs.boundary);
      this.#epochs.notify();
      return isCurrent;
    }
    const number = ++this.#begunCount;
    this.sampledMs = this.#epochs.clock.monotonicMs();
    this.#unreported.clear();
    const isDue = clock.isDue || this.confirmedCount < this.#timedCount;
    const isCurrent = await log.update(topics, { ...clock, isDue }, closing, only, requestedMs.sample === 0);
    assert(number === this.#begunCount, "a server takes one sample at a time");
    const intervalMs = Math.min(requestedMs.sample, requestedMs.boundary, epochIntervalMs);
    this.problem = undefined;
    if (isCurrent) this.confirmedCount = number;
    // The other server's epoch can leave out this server's urgent views.
    else this.request(only && pacing.isPausing ? 0 : intervalMs);
    // No task reports the records of the held-back commit again.
    if (log.sample?.isHeldBack) this.request(Math.max(sampleIntervalMsMin, intervalMs));
    this.#epochs.notify(log.sample?.ends);
    return isCurrent;
  }
}
