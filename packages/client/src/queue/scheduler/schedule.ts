/**
 * Decides which jobs run next. It is pure: it gets the changes of jobs and the time.
 *
 * A job is `delayed`, `due` in its group, `passed` to the workers, or `running`. The group whose first job has the lowest
 * priority number is next, and equal groups take turns.
 *
 * Invariants: a job has at most one pass that is not void. The passed and running jobs of a group stay within its
 * concurrency, and its passes and recent starts within its rate.
 */
import { Heap } from "./heap.ts";
import { hasStarted, type JobState } from "./job-state.ts";

/** At most `jobs` jobs start in any period of `perMs` milliseconds. */
export interface JobRate {
  /** Up to a million. */
  readonly jobs: number;
  /** Up to a day. */
  readonly perMs: number;
}

export interface GroupLimits {
  readonly groupConcurrency?: number | undefined;
  readonly groupRate?: JobRate | undefined;
}

interface Group {
  readonly name: string;
  readonly due: Heap<JobState>;
  /** The numbers of its jobs: all, the passed ones, the running ones, and those that wait for the time of a retry. */
  jobs: number;
  passed: number;
  running: number;
  backingOff: number;
  recentStarts: number;
  /** Lower numbers come first. The priority is that of the first due job. */
  priority: number;
  turn: number;
  slot: number;
}

/** A group whose pass was void is next again. */
const unusedTurn = 0;

const byPriority = (one: JobState, other: JobState): boolean =>
  (one.priority - other.priority || one.order - other.order) < 0;
/** In a group that runs in order, nothing overtakes a job that has started. */
const startedFirst = (one: JobState, other: JobState): boolean =>
  hasStarted(one) === hasStarted(other) ? byPriority(one, other) : hasStarted(one);

export class Schedule {
  readonly #limits: GroupLimits;
  readonly #groups = new Map<string, Group>();
  readonly #delayed = new Heap<JobState>((one, other) => one.at < other.at);
  /** The groups that may pass a job now. */
  readonly #turns = new Heap<Group>((one, other) => (one.priority - other.priority || one.turn - other.turn) < 0);
  /** The passes that are not void, by the job's id, the oldest first. */
  readonly #passes = new Map<string, number>();
  readonly #running = new Set<JobState>();
  /** The starts that count for a group's rate, the oldest first. */
  readonly #starts = new Set<{ readonly group: Group; readonly untilMs: number }>();
  #lastTurn = 0;

  constructor(limits: GroupLimits) {
    this.#limits = limits;
  }

  get passes(): ReadonlyMap<string, number> {
    return this.#passes;
  }

  get running(): ReadonlySet<JobState> {
    return this.#running;
  }

  countDelayedJobs(nowMs: number): number {
    this.#advance(nowMs);
    return this.#delayed.size;
  }

  /** When time alone can let another job run. */
  get nextChangeMs(): number {
    const [start] = this.#starts;
    return Math.min(this.#delayed.first?.at ?? Number.POSITIVE_INFINITY, start?.untilMs ?? Number.POSITIVE_INFINITY);
  }

  /** Both jobs have the same id. */
  change(before: JobState | undefined, after: JobState | undefined): void {
    const left = before && this.#remove(before);
    const pass = before && this.#passes.get(before.id);
    if (pass !== undefined && (after === undefined || after.voidBelow > pass)) {
      this.#passes.delete((before as JobState).id);
      if (after?.run === undefined) (left as Group).turn = unusedTurn;
    }
    const entered = after && this.#insert(after);
    if (left !== undefined && left !== entered) this.#review(left);
    if (entered !== undefined) this.#review(entered);
  }

  countStart(name: string, timeMs: number): void {
    const { groupRate } = this.#limits;
    if (groupRate === undefined) return;
    const group = this.#groupOf(name);
    group.recentStarts++;
    this.#starts.add({ group, untilMs: timeMs + groupRate.perMs });
    this.#review(group);
  }

  /**
   * Returns jobs that may run now, and remembers that they have the pass with this number. `passesMax` limits all passes,
   * by the priority of the next job.
   */
  pass(passesMax: (priority: number) => number, pass: number, nowMs: number): JobState[] {
    this.#advance(nowMs);
    const jobs: JobState[] = [];
    for (let group = this.#turns.first; group !== undefined; group = this.#turns.first) {
      if (this.#passes.size >= passesMax(group.priority)) break;
      const job = group.due.first as JobState;
      this.#turns.remove(group);
      group.due.remove(job);
      group.passed++;
      group.turn = ++this.#lastTurn;
      this.#passes.set(job.id, pass);
      this.#review(group);
      jobs.push(job);
    }
    return jobs;
  }

  /** For a scheduler that has voided all passes. */
  forgetPasses(jobs: ReadonlyMap<string, JobState>): void {
    for (const id of this.#passes.keys()) {
      const job = jobs.get(id) as JobState;
      this.#remove(job).turn = unusedTurn;
      this.#passes.delete(id);
      this.#review(this.#insert(job));
    }
  }

  #advance(nowMs: number): void {
    for (let job = this.#delayed.first; job !== undefined && job.at <= nowMs; job = this.#delayed.first) {
      const group = this.#groupOf(job.group);
      this.#delayed.remove(job);
      if (hasStarted(job)) group.backingOff--;
      group.due.add(job);
      this.#review(group);
    }
    for (const start of this.#starts) {
      if (start.untilMs > nowMs) break;
      this.#starts.delete(start);
      start.group.recentStarts--;
      this.#review(start.group);
    }
  }

  #insert(job: JobState): Group {
    const group = this.#groupOf(job.group);
    const isPassed = this.#passes.has(job.id);
    job.group = group.name;
    group.jobs++;
    if (isPassed) group.passed++;
    if (job.run !== undefined) {
      group.running++;
      this.#running.add(job);
    } else if (!isPassed) {
      (job.at > 0 ? this.#delayed : group.due).add(job);
      if (job.at > 0 && hasStarted(job)) group.backingOff++;
    }
    return group;
  }

  /** The group has no turn until its review. */
  #remove(job: JobState): Group {
    const group = this.#groupOf(job.group);
    this.#turns.remove(group);
    group.jobs--;
    if (this.#passes.has(job.id)) group.passed--;
    if (job.run !== undefined) {
      group.running--;
      this.#running.delete(job);
    } else if (!this.#delayed.remove(job)) group.due.remove(job);
    else if (hasStarted(job)) group.backingOff--;
    return group;
  }

  #groupOf(name: string): Group {
    let group = this.#groups.get(name);
    if (group !== undefined) return group;
    const due = new Heap(name !== "" && this.#limits.groupConcurrency === 1 ? startedFirst : byPriority);
    const turn = ++this.#lastTurn;
    group = { name, due, jobs: 0, passed: 0, running: 0, backingOff: 0, recentStarts: 0, priority: 0, turn, slot: -1 };
    this.#groups.set(name, group);
    return group;
  }

  /** Gives the group its place among the turns after a change, or forgets it. */
  #review(group: Group): void {
    const { first } = group.due;
    this.#turns.remove(group);
    if (first !== undefined && this.#hasRoom(group, first)) {
      group.priority = first.priority;
      this.#turns.add(group);
    } else if (group.jobs === 0 && group.recentStarts === 0) this.#groups.delete(group.name);
  }

  #hasRoom({ name, passed, running, backingOff, recentStarts }: Group, first: JobState): boolean {
    if (name === "") return true;
    const { groupConcurrency = Number.POSITIVE_INFINITY, groupRate } = this.#limits;
    if (groupConcurrency === 1 && backingOff > 0 && !hasStarted(first)) return false;
    return passed + running < groupConcurrency && passed + recentStarts < (groupRate?.jobs ?? Number.POSITIVE_INFINITY);
  }
}
