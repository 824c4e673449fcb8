/**
 * Decides how many passes may wait for the workers. The passes are a queue, so a small tenant or an urgent job waits
 * behind them. But with too few, workers are idle while the scheduler's event loop is blocked, or its records travel.
 *
 * So there is one pass for each slot of the workers, and another for each free slot. If the slots turn over several times
 * before the scheduler looks again, twice that surplus is added.
 *
 * Plain jobs have the priority 0, but workers take passes in turn with them. So while there are plain jobs, a job with a
 * higher number is passed only for a slot that no plain job needs.
 */
import { BoundedMap } from "@samsa/env";
import type { JobRate } from "./schedule.ts";

/** A period lasts longer if the scheduler is blocked. */
const periodMsMin = 25;
/** How long the largest surplus counts. */
const peakMs = 5000;
const surplusMax = 2000;
const slotsMax = 20_000;
const knownMembersMax = 5000;

export class PassWindow {
  readonly #concurrency: number;
  readonly #rate: JobRate | undefined;
  #period = { startMs: 0, starts: 0 };
  #peak = { untilMs: 0, surplus: 0 };
  readonly #concurrencyByMember = new BoundedMap<string, number>(knownMembersMax);
  #members: readonly string[] = [];
  #slots: number;

  constructor(concurrency: number, rate: JobRate | undefined) {
    this.#concurrency = concurrency;
    this.#slots = concurrency;
    this.#rate = rate;
  }

  /** `members` are those of the election: one for each worker. */
  setMembers(members: readonly string[]): void {
    this.#members = members;
    this.#countSlots();
  }

  setConcurrency(member: string, concurrency: number): void {
    this.#concurrencyByMember.set(member, concurrency);
    this.#countSlots();
  }

  /** A worker that has not said its concurrency yet counts like the scheduler's own. */
  #countSlots(): void {
    const slotsOf = (member: string): number => this.#concurrencyByMember.get(member) ?? this.#concurrency;
    this.#slots = this.#members.reduce((sum, member) => sum + slotsOf(member), 0) || this.#concurrency;
  }

  countStart(): void {
    this.#period.starts++;
  }

  /** Returns the limit by the priority of the next job. `countPlainJobs` is only called for a job that ranks below them. */
  limits(runningJobs: number, monotonicMs: number, countPlainJobs: () => number): (priority: number) => number {
    const slots = Math.min(slotsMax, this.#slots);
    const surplus = Math.min(surplusMax, 2 * Math.max(0, this.#period.starts - slots));
    if (surplus >= this.#peak.surplus || monotonicMs > this.#peak.untilMs)
      this.#peak = { untilMs: monotonicMs + peakMs, surplus };
    if (monotonicMs - this.#period.startMs >= periodMsMin) this.#period = { startMs: monotonicMs, starts: 0 };
    const passes = slots + Math.max(0, slots - runningJobs) + this.#peak.surplus;
    // Under a rate limit, a tenth of a second's jobs are enough. But urgent jobs must be there to take all permits.
    const rate = this.#rate;
    const workers = Math.max(1, this.#members.length);
    const limited = rate ? Math.min(passes, workers + Math.ceil((100 * rate.jobs) / rate.perMs)) : passes;
    return (priority) => {
      if (priority <= 0) return priority < 0 ? passes : limited;
      const plainJobs = countPlainJobs();
      return plainJobs === 0 ? limited : Math.min(limited, slots - runningJobs - plainJobs);
    };
  }
}
