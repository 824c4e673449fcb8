/** Tests an instance with simulated versions of its group, its tasks and its output. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Kafka, KafkaError } from "@samsa/client";
import type { GroupOffsetCommit, HeartbeatMembership } from "@samsa/client/internals";
import { type Clock, createRealWorld, silentLogger } from "@samsa/env";
import type { AssignedTask } from "../group/assigned-task.ts";
import { CommitPacing } from "./commit-pacing.ts";
import { ApplicationInstance, type ApplicationInstanceOptions } from "./instance.ts";
import type { StreamsProducer } from "./output/output.ts";
import type { ActiveTask } from "./tasks/active-task.ts";

const world = createRealWorld({ logger: silentLogger });
const assigned: AssignedTask = { subtopologyId: "0", partition: 0, role: "active" };

/** It has always done one more record. */
const task = {
  name: "0_0",
  hasWork: false,
  processNext: () => false,
  runTimers: () => undefined,
  task: { prepareCommit: () => true, unfinished: 0 },
  sendChanges() {},
  offsetsToCommit: () => [{ topic: "in", partition: 0, offset: 1 }],
  unchangedOffsets: () => [],
  committed: async () => {},
  doneWork: [],
  close: async () => {},
} as unknown as ActiveTask;

function pacingOf(clock: Clock, commitIntervalMs: number): CommitPacing {
  return new CommitPacing({ clock, commitIntervalMs, transactionTimeoutMs: Number.POSITIVE_INFINITY });
}

function instanceWith(
  commit: (now: () => GroupOffsetCommit) => Promise<void>,
  options: Partial<ApplicationInstanceOptions> = {},
  tasks: readonly AssignedTask[] = [assigned],
): ApplicationInstance {
  const output: Pick<StreamsProducer, "begin" | "commit" | "hasLost" | "arrived"> = {
    begin: async () => {},
    commit,
    hasLost: false,
    arrived: async () => true,
  };
  const instance = new ApplicationInstance({
    kafka: { cluster: { world, metadata: { topics: new Map() } } } as unknown as Kafka,
    logger: silentLogger,
    output: output as StreamsProducer,
    isExactlyOnce: false,
    pacing: pacingOf(world.clock, 1),
    openActive: async () => task,
    keepDone() {},
    inCurrentTopic: (offset) => offset,
    openStandby: () => Promise.reject(new Error("nobody asks for one")),
    refused: undefined,
    handleFailure() {},
    changed() {},
    failed: (error) => assert.fail(String(error)),
    ...options,
  });
  const identity = { groupId: "group", memberId: "member", instanceId: null, generation: 1 };
  instance.start({ identity, start() {} } as unknown as HeartbeatMembership<AssignedTask>);
  instance.assigned(tasks);
  return instance;
}

test("a streams instance abandons a pending offset commit when it loses its tasks", async () => {
  const refused = Promise.withResolvers<void>();
  const instance = instanceWith(async (now) => {
    if (now().offsets.length === 0) return;
    instance.lost([assigned]);
    assert.throws(now, { code: "UNKNOWN_MEMBER_ID" });
    refused.resolve();
    now();
  });
  await refused.promise;
  await instance.stop();
  assert.deepEqual(instance.tasks, []);
});

test("a failure to write a state store stops a streams application", async () => {
  const failed = Promise.withResolvers<unknown>();
  const full = new KafkaError("KAFKA_STORAGE_ERROR", "the disk is full");
  const committed = (): Promise<void> => Promise.reject(full);
  const openActive = async (): Promise<ActiveTask> => Object.assign(Object.create(task), { committed });
  const instance = instanceWith(async () => {}, { openActive, failed: failed.resolve });
  assert.equal(await failed.promise, full);
  await instance.stop();
});

test("a streams task whose partitions keep returning errors is reopened, and the application keeps running", async () => {
  const opened = Promise.withResolvers<void>();
  let tries = 0;
  const openActive = async (): Promise<ActiveTask> => {
    if (++tries < 3) throw new KafkaError("TIMED_OUT", "asking for offsets was given up");
    opened.resolve();
    return task;
  };
  const instance = instanceWith(async () => {}, { openActive });
  await opened.promise;
  await instance.stop();
});

test("slow record processing in a streams instance delays neither commits nor heartbeats, and no task starves", async () => {
  const stepMs = 100;
  let nowMs = 0;
  let lastTurnMs = 0;
  let longestMs = 0;
  const processed = Array.from({ length: 12 }, () => 0);
  const committed = Promise.withResolvers<void>();
  const clock: Clock = {
    ...world.clock,
    monotonicMs: () => nowMs,
    nowMs: () => nowMs,
    setTimer: (ms, callback) => world.clock.setTimer(Math.min(ms, 1), callback),
    // Others on the event loop have their turn now.
    defer(callback) {
      longestMs = Math.max(longestMs, nowMs - lastTurnMs);
      lastTurnMs = nowMs;
      world.clock.defer(callback);
    },
  };
  const openActive = async ({ partition }: AssignedTask): Promise<ActiveTask> =>
    Object.assign(Object.create(task), {
      hasWork: true,
      processNext() {
        nowMs += stepMs;
        processed[partition] = (processed[partition] ?? 0) + 1;
        return true;
      },
    });
  const commit = async (): Promise<void> => {
    longestMs = Math.max(longestMs, nowMs - lastTurnMs);
    lastTurnMs = nowMs;
    if (nowMs >= 12 * 3 * stepMs) committed.resolve();
  };
  const kafka = { cluster: { world: { ...world, clock } } } as Kafka;
  const tasks = processed.map((_, partition) => ({ ...assigned, partition }));
  const instance = instanceWith(commit, { kafka, openActive, pacing: pacingOf(clock, stepMs) }, tasks);
  await committed.promise;
  await instance.stop();
  assert.equal(longestMs, stepMs);
  assert(Math.max(...processed) - Math.min(...processed) <= 1, `records of each task: ${processed}`);
});

/** Each command takes a millisecond and requests a commit, which takes 90 ms. Returns when each commit has begun. */
async function commitTimesOfCommands(count: number): Promise<number[]> {
  let [nowMs, left] = [0, count];
  const timesMs: number[] = [];
  const done = Promise.withResolvers<void>();
  const clock: Clock = { ...world.clock, monotonicMs: () => nowMs, nowMs: () => nowMs };
  const openActive = async (): Promise<ActiveTask> =>
    Object.assign(Object.create(task), {
      hasWork: true,
      processNext() {
        if (left === 0) return false;
        left--;
        nowMs++;
        instance.requestCommit("soon");
        return true;
      },
    });
  const commit = async (): Promise<void> => {
    timesMs.push(nowMs);
    nowMs += 90;
    if (left > 0) return;
    instance.pause(true);
    done.resolve();
  };
  const kafka = { cluster: { world: { ...world, clock } } } as Kafka;
  const instance: ApplicationInstance = instanceWith(commit, { kafka, openActive, pacing: pacingOf(clock, 100) });
  await done.promise;
  const result = [...timesMs];
  await instance.stop();
  return result;
}

test("a backlog of commands is committed in steps of the commit interval, and a single command at once", async () => {
  assert.deepEqual(await commitTimesOfCommands(1), [1]);
  const { length } = await commitTimesOfCommands(1000);
  assert(length <= 11, `${length} commits for a second of work`);
});
