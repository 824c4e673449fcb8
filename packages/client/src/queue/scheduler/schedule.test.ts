/** The pure core of the scheduler: seeded histories in which every record can arrive late. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { SeededPrng } from "@samsa/env/simulated";
import { isJobEntry, type JobEvent, type LogEntry, type LogEvent, readEntry, recordOfEvent } from "./job-events.ts";
import { applyToJob, type JobState, silenceMsMax, storeJob } from "./job-state.ts";
import { JobHistory } from "./job-status.ts";
import { UnfinishedJobs } from "./log-state.ts";
import { RateWindow } from "./rate-window.ts";
import { RecentChanges } from "./recent-changes.ts";
import { type GroupLimits, Schedule } from "./schedule.ts";

function entryOf(key: string, event: LogEvent, offset: number, timestamp = 0): LogEntry | undefined {
  const headerList = recordOfEvent("q", key, event).headers.map((each) => ({
    ...each,
    value: Buffer.from(`${each.value}`),
  }));
  return readEntry({ key, value: null, offset, timestamp, headerList });
}

/** A log with its fold, its current scheduler, and a worker's view. */
class Scene {
  readonly log: LogEntry<JobEvent>[] = [];
  readonly unfinished = new UnfinishedJobs();
  readonly changes = new RecentChanges(0, 4);
  readonly schedule: Schedule;
  nowMs = 1;

  constructor(limits: GroupLimits = {}) {
    this.schedule = new Schedule(limits);
    this.unfinished.onChange = (before, after) => this.schedule.change(before, after);
  }

  append(id: string, event: JobEvent): void {
    const entry = entryOf(id, event, this.log.length, this.nowMs);
    assert(entry !== undefined && isJobEntry(entry));
    this.log.push(entry);
    this.unfinished.apply(entry);
    this.changes.apply(entry);
    if (event.kind === "start" && event.group !== undefined) this.schedule.countStart(event.group, this.nowMs);
  }

  pass(count: number): JobState[] {
    const passesMax = this.schedule.passes.size + count;
    return this.schedule.pass(() => passesMax, this.log.length, this.nowMs);
  }
}

const seeds = seedsOf(40);

/** Plays adds, cancellations, failures and changes of the scheduler, and then lets all jobs end. */
function play(seed: number, limits: GroupLimits): Scene {
  const random = new SeededPrng(seed);
  const scene = new Scene(limits);
  const { jobs } = scene.unfinished;
  /** What is on its way to the log. */
  const late: (() => void)[] = [];
  const starts = new Map<string, number[]>();
  const called = new Map<string, number>();
  let lead = 0;
  let isCalm = false;
  const checkStart = (job: JobState): void => {
    const peers = [...jobs.values()].filter(({ id, group }) => group === job.group && id !== job.id);
    const times = starts.getOrInsert(job.group, []);
    times.push(scene.nowMs);
    if (job.group === "") return;
    const running = peers.filter(({ id, run }) => run !== undefined && called.get(id) === run.pass);
    assert(running.length < (limits.groupConcurrency ?? Number.POSITIVE_INFINITY), "the group has a free slot");
    const { jobs: jobsMax = Number.POSITIVE_INFINITY, perMs = 0 } = limits.groupRate ?? {};
    assert(times.filter((timeMs) => timeMs > scene.nowMs - perMs).length <= jobsMax, "the group keeps its rate");
  };
  const start = ({ id, group }: JobState, pass: number, scheduler: number): void => {
    const before = jobs.get(id);
    const counts = scene.changes.mayStart(id, pass) && scheduler === lead;
    scene.append(id, { kind: "start", pass, group: group || undefined });
    if (!counts) return void late.push(() => scene.append(id, { kind: "release", pass }));
    const job = jobs.get(id);
    assert.equal(job?.run?.pass, pass, "a start that the worker counts is the job's run");
    assert(before?.run === undefined || called.get(id) !== before.run.pass, "a job has one run at a time");
    assert(job.at <= scene.nowMs, "the job is due");
    const replacedAt = scene.changes.findReplacement(id, pass);
    if (before?.run === undefined && replacedAt !== undefined) assert.equal(job.valueOffset, replacedAt);
    checkStart(job);
    called.set(id, pass);
    const retry = {
      kind: "retry",
      pass,
      at: scene.nowMs + random.integer(30),
      attempt: job.attempt + 1,
      losses: 0,
    } as const;
    const endings: JobEvent[] = [{ kind: "complete", pass }, retry, { kind: "release", pass }];
    late.push(() => scene.append(id, endings[isCalm ? 0 : random.integer(3)] as JobEvent));
  };
  for (let step = 0; step < 300 || jobs.size > 0; step++) {
    assert(step < 3000, "all jobs end");
    isCalm = step >= 300;
    scene.nowMs += random.integer(4);
    const id = `job-${random.integer(10)}`;
    const choice = isCalm ? 99 : random.integer(40);
    const at = random.integer(4) === 0 ? scene.nowMs + 20 : undefined;
    if (choice < 14)
      scene.append(id, { kind: "add", group: ["", "a", "b"][random.integer(3)], at, replace: choice < 5 });
    else if (choice < 16) scene.append(id, { kind: "cancel" });
    else if (choice === 16) {
      // A lead takes an offset, as this record of no job does.
      scene.append("none", { kind: "cancel" });
      scene.schedule.forgetPasses(jobs);
      lead++;
    }
    const [pass, scheduler] = [scene.log.length, lead];
    for (const job of scene.pass(random.integer(3))) late.push(() => start(job, pass, scheduler));
    if (late.length > 0 && random.integer(4) > 0) late.splice(random.integer(late.length), 1)[0]?.();
  }
  assert(starts.size > 0);
  return scene;
}

test("a job starts only when its fold says so, within the limits of its group, and all jobs end", () => {
  for (const seed of seeds) play(seed, { groupConcurrency: 1 + (seed % 2), groupRate: { jobs: 2, perMs: 25 } });
});

test("a job has the same state after the records before a checkpoint are deleted", () => {
  for (const seed of seeds.slice(0, 10)) {
    const entries = play(seed, {}).log.filter(({ key }) => key === "job-1");
    const stateOf = (some: readonly LogEntry<JobEvent>[]) => some.reduce<JobState | undefined>(applyToJob, undefined);
    for (let first = 0; first + 3 < entries.length; first++) {
      const job = stateOf(entries.slice(0, first));
      if (job === undefined) continue;
      const kept = entries.slice(first, first + 3);
      const event = { kind: "copy", basis: Number(kept[0]?.offset), from: -1, state: storeJob(job) } as const;
      const copy = entryOf("job-1", event, 1_000_000) as LogEntry<JobEvent>;
      assert.deepEqual(new JobHistory([...kept, copy]).job, stateOf(entries.slice(0, first + 3)));
    }
  }
});

test("the late copy of a former scheduler does not hide the events before the newer checkpoint", () => {
  const scene = new Scene();
  scene.append("job", { kind: "add" });
  const copy = (): JobEvent => {
    const state = storeJob(scene.unfinished.jobs.get("job") as JobState);
    return { kind: "copy", basis: scene.log.length, from: 0, state };
  };
  const late = copy();
  scene.append("job", { kind: "start", pass: 1 });
  scene.append("job", copy());
  scene.append("job", late);
  assert.equal(new JobHistory(scene.log.slice(2)).job?.run?.pass, 1);
  // A job that has ended before the newer checkpoint has no copy in it.
  assert.equal(new JobHistory(scene.log.slice(3), 2).job, undefined);
});

test("lower priority numbers come first, equal groups take turns, and a group keeps its order", () => {
  const scene = new Scene();
  for (const id of ["a1", "a2", "a3", "b1", "b2", "c1"]) scene.append(id, { kind: "add", group: id.slice(0, 1) });
  scene.append("last", { kind: "add", priority: 1 });
  scene.append("first", { kind: "add", group: "c", priority: -1 });
  assert.deepEqual(
    scene.pass(10).map(({ id }) => id),
    ["first", "a1", "b1", "c1", "a2", "b2", "a3", "last"],
  );
});

test("in a group that runs in order, nothing overtakes a job that waits for its retry", () => {
  const scene = new Scene({ groupConcurrency: 1 });
  scene.append("failing", { kind: "add", group: "a" });
  scene.pass(1);
  scene.append("failing", { kind: "start", pass: 1 });
  scene.append("urgent", { kind: "add", group: "a", priority: -1 });
  scene.append("failing", { kind: "retry", pass: 1, at: 100, attempt: 2, losses: 0 });
  assert.deepEqual([scene.pass(5), scene.schedule.nextChangeMs], [[], 100]);
  scene.nowMs = 100;
  assert.deepEqual(
    scene.pass(5).map(({ id }) => id),
    ["failing"],
  );
});

test("a frozen scheduler cannot expire a run whose worker has given a sign", () => {
  const scene = new Scene();
  scene.append("job", { kind: "add" });
  scene.append("job", { kind: "start", pass: 1 });
  scene.nowMs += silenceMsMax;
  for (const kind of ["progress", "expire"] as const) scene.append("job", { kind, pass: 1 });
  assert.equal(scene.schedule.running.size, 1);
  scene.nowMs += silenceMsMax;
  scene.append("job", { kind: "expire", pass: 1 });
  assert.deepEqual([scene.schedule.running.size, scene.unfinished.jobs.get("job")?.losses], [0, 1]);
});

test("workers that have read only the last period stay within the queue's rate together", () => {
  for (const seed of seeds.slice(0, 10)) {
    const random = new SeededPrng(seed);
    const rate = { jobs: 5, perMs: 50 };
    const log: Parameters<RateWindow["apply"]>[0][] = [];
    const startsMs: number[] = [];
    for (let timestamp = 0; timestamp < 1000; timestamp += random.integer(10)) {
      const window = new RateWindow(rate);
      const base = { key: "", timestamp, value: null, headers: [] };
      const jobs = 1 + random.integer(3);
      const request = log.push({ ...base, offset: log.length, event: { kind: "request", worker: "", jobs } }) - 1;
      const recent = log.filter((entry) => entry.timestamp > timestamp - rate.perMs);
      const granted = recent.map((entry) => window.apply(entry)).at(-1) as number;
      log.push({ ...base, offset: log.length, event: { kind: "retract", request, jobs: jobs - granted } });
      startsMs.push(...Array.from({ length: granted }, () => timestamp));
      assert(startsMs.filter((each) => each > timestamp - rate.perMs).length <= rate.jobs);
    }
    assert(startsMs.length > 70, `${startsMs.length} starts`);
  }
});

test("a record that is no valid event is skipped", () => {
  const invalid = [
    { kind: "start" },
    { kind: "add", priority: "high" },
    { kind: "pause" },
    { kind: "constructor" },
    null,
  ];
  for (const event of invalid) assert.equal(entryOf("job", event as LogEvent, 0), undefined);
});
