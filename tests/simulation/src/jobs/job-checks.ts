/**
 * The promises of a queue, checked against what its application saw. The checks share no code with the client.
 *
 * A worker that stalls for long loses its jobs. Its handlers may then overlap with others, and their jobs run again.
 */
import assert from "node:assert/strict";
import { type Add, type JobHistory, type Limits, laterMs, type Period, type Rate, type Run } from "./job-history.ts";

/** A worker keeps its jobs through a shorter stall. */
const harmlessStallMsMax = 3500;
/** The time in which a worker stores an outcome, or notices a change, with a few retries. */
const settlingMs = 2000;
/** By so much a handler may start later than the worker has learnt that it may. */
const lateStartMsMax = 200;

const overlap = (one: Period, other: Period): boolean => one.fromMs < other.toMs && other.fromMs < one.toMs;
const isWithin = (inner: Period, outer: Period): boolean => outer.fromMs < inner.fromMs && inner.toMs < outer.toMs;
const show = (...things: readonly unknown[]): string => things.map((each) => `\n${JSON.stringify(each)}`).join("");

function hasStalled({ stalls }: JobHistory, host: string, period: Period, stallMsMin: number): boolean {
  return stalls.some(
    (stall) =>
      stall.host === host &&
      stall.toMs - stall.fromMs >= stallMsMin &&
      overlap(period, { fromMs: stall.fromMs - settlingMs, toMs: stall.toMs + settlingMs }),
  );
}

/** The runs of scheduled jobs whose worker cannot have lost them. */
function heldRuns(history: JobHistory): Run[] {
  return history.runs.filter(
    (run) => run.add.kind !== "plain" && !hasStalled(history, run.host, run, harmlessStallMsMax),
  );
}

function mayBeCancelled({ cancels }: JobHistory, add: Add): boolean {
  return cancels.some(({ id, toMs, outcome }) => id === add.id && outcome !== "aborted" && toMs > add.fromMs);
}

function noJobIsLost(history: JobHistory): void {
  for (const add of history.adds) {
    const runs = history.runs.filter((run) => run.add === add);
    if (add.outcome === "aborted") assert.deepEqual(runs, [], "a job of an aborted transaction has run");
    if (add.outcome !== "stored" || add.kind === "edit" || mayBeCancelled(history, add)) continue;
    const hasEnded = history.dead.has(add.serial) || runs.some(({ outcome }) => outcome === "succeeded");
    assert(hasEnded, `a job is lost:${show(add, ...runs)}`);
  }
}

function noCancelledJobStarts(history: JobHistory): void {
  const held = heldRuns(history);
  for (const cancel of history.cancels.filter(({ outcome }) => outcome === "will not start")) {
    const isCancelled = ({ add }: Run): boolean => add.id === cancel.id && add.toMs <= cancel.fromMs;
    const late = history.runs.find((run) => isCancelled(run) && run.fromMs > cancel.toMs);
    assert(late === undefined, `a cancelled job has started:${show(cancel, late)}`);
    const running = held.find((run) => isCancelled(run) && isWithin(cancel, run));
    assert(running === undefined, `a cancelled job was running:${show(cancel, running)}`);
  }
}

function groupsKeepTheirLimit(history: JobHistory, { groupConcurrency }: Limits): void {
  const runs = heldRuns(history);
  for (const [index, run] of runs.entries()) {
    const running = runs.slice(0, index).filter(({ toMs }) => toMs > run.fromMs);
    const twin = running.find(({ add }) => add.id === run.add.id);
    assert(twin === undefined, `an id runs twice at a time:${show(twin, run)}`);
    const peers = running.filter(({ group }) => group !== undefined && group === run.group);
    assert(peers.length < groupConcurrency, `a group exceeds its limit:${show(...peers, run)}`);
  }
}

function groupsKeepTheirOrder(history: JobHistory, { groupConcurrency }: Limits): void {
  if (groupConcurrency > 1) return;
  const last = new Map<string | undefined, Run>();
  for (const run of heldRuns(history).filter(({ add }) => add.kind === "ordered" && add.outcome === "stored")) {
    const before = last.get(run.group) ?? run;
    assert(before.add.serial <= run.add.serial, `a group breaks its order:${show(before, run)}`);
    last.set(run.group, run);
  }
}

function checkRate(runs: readonly Run[], { jobs, perMs }: Rate): void {
  for (let last = jobs; last < runs.length; last++) {
    const some = runs.slice(last - jobs, last + 1);
    const periodMs = Number(some.at(-1)?.fromMs) - Number(some[0]?.fromMs);
    assert(periodMs >= perMs - lateStartMsMax, `a rate is exceeded:${show(...some)}`);
  }
}

function ratesHold({ runs }: JobHistory, { rate, groupRate }: Limits): void {
  if (rate !== undefined) checkRate(runs, rate);
  for (const [group, own] of Map.groupBy(runs, ({ group }) => group))
    if (group !== undefined && groupRate !== undefined) checkRate(own, groupRate);
}

function noEditIsMissed(history: JobHistory): void {
  for (const add of history.adds) {
    if (add.kind !== "edit" || add.outcome !== "stored" || mayBeCancelled(history, add)) continue;
    const isNewEnough = (other: Add): boolean => other.id === add.id && (!add.isReplace || other.serial >= add.serial);
    const hasRun = history.runs.some((run) => isNewEnough(run.add) && run.fromMs > add.fromMs);
    // A job whose workers were lost too often becomes dead without a run.
    const isDead = history.adds.some(
      (other) => other.serial >= add.serial && isNewEnough(other) && history.dead.has(other.serial),
    );
    assert(hasRun || isDead, `an edit is missed:${show(add)}`);
  }
}

function addsDuringARunRunOnce(history: JobHistory): void {
  const started = new Set(history.runs.map(({ add }) => add));
  for (const run of heldRuns(history)) {
    const { id, serial } = run.add;
    const adds = history.adds.filter((add) => add.id === id && isWithin(add, run) && add.outcome === "stored");
    const created = adds.filter((add) => started.has(add));
    assert(created.length <= 1, `the adds during a run have created several jobs:${show(run, ...created)}`);
    const [first] = adds;
    if (first === undefined) continue;
    const next = history.runs.find(({ add, fromMs }) => add.id === id && add.serial > serial && fromMs >= run.toMs);
    const waiting = { fromMs: first.fromMs, toMs: next?.fromMs ?? Number.POSITIVE_INFINITY };
    if (history.cancels.some((cancel) => cancel.id === id && overlap(cancel, waiting))) continue;
    // A later add creates a job of its own only if the first one was dropped.
    const isNext = next !== undefined && (next.add.serial <= first.serial || next.add.isReplace);
    assert(isNext || history.dead.has(first.serial), `an add during a run has not run:${show(run, first, next)}`);
  }
}

function finishedJobsDoNotRunAgain(history: JobHistory): void {
  for (const run of heldRuns(history).filter(({ outcome }) => outcome === "succeeded")) {
    const again = history.runs.find((other) => other.add === run.add && other.fromMs > run.toMs);
    assert(again === undefined, `a finished job has run again:${show(run, again)}`);
  }
}

function noJobStartsEarly(history: JobHistory): void {
  for (const run of history.runs)
    assert(run.fromMs + 1 >= run.add.fromMs + run.add.delayMs, `a job has started early:${show(run)}`);
  for (const run of heldRuns(history).filter(({ outcome }) => outcome === "later")) {
    const next = history.runs.find((other) => other.add === run.add && other.fromMs > run.fromMs);
    const isObeyed = next === undefined || (next.fromMs + 1 >= run.toMs + laterMs && next.attempt === run.attempt);
    assert(isObeyed, `RetryLater is not obeyed:${show(run, next)}`);
  }
}

function noJobStartsInAPause(history: JobHistory): void {
  for (const { fromMs, toMs } of history.pauses)
    for (const run of history.runs.filter((each) => each.fromMs > fromMs + lateStartMsMax && each.fromMs < toMs)) {
      const isUninformed = hasStalled(history, run.host, { fromMs, toMs: fromMs }, 0);
      assert(isUninformed, `a job has started in a pause:${show({ fromMs, toMs }, run)}`);
    }
}

function deadJobsAreReported({ dead, reportedDead }: JobHistory): void {
  assert.deepEqual([...dead.difference(reportedDead)], [], "onDead was not called");
}

/** Each check throws if the history breaks its promise. */
export const jobChecks: readonly ((history: JobHistory, limits: Limits) => void)[] = [
  noJobIsLost,
  noCancelledJobStarts,
  groupsKeepTheirLimit,
  groupsKeepTheirOrder,
  ratesHold,
  noEditIsMissed,
  addsDuringARunRunOnce,
  finishedJobsDoNotRunAgain,
  noJobStartsEarly,
  noJobStartsInAPause,
  deadJobsAreReported,
];
