/** Deciders on a node: their second versions, refused starts, and commands that fail. */
import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { int64, json, silentLogger, text, type ValueType } from "@samsa/client";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import {
  type Aggregate,
  Builder,
  CommandSender,
  type Decider,
  type DeciderOptions,
  type RunOptions,
  run,
  type SendOptions,
} from "../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();

interface Release extends DeciderOptions, Partial<Decider<number[], number, number>> {
  readonly state?: ValueType<number>;
  readonly project?: (sums: Aggregate<string, number[], number, number>, builder: Builder) => void;
  readonly options?: Partial<RunOptions>;
}

const types = { id: text, command: json<number[]>(), event: int64 };
const notNegative = { ...int64, encode: (sum: number) => (sum < 0 ? assert.fail("negative") : int64.encode(sum)) };
const tenfold = (sum: number, event: number): number => sum + 10 * event;

/** Starts a decider whose commands list their events, and whose states are the sums. */
async function deploy(name: string, release: Release = {}) {
  const {
    decide = (events) => events,
    evolve = (sum, event) => sum + event,
    state = int64,
    project,
    options,
    ...rest
  } = release;
  const builder = new Builder();
  const sums = builder.decider(name, { initial: () => 0, decide, evolve }, { ...types, state }, rest);
  project?.(sums, builder);
  const logged: string[] = [];
  const log = (message: string): void => void logged.push(message);
  const application = await run(builder, {
    applicationId: `${name}-app`,
    brokers: node.bootstrapServers,
    stateDirectory: directory,
    logger: { ...silentLogger, warn: log, error: log },
    ...options,
  });
  application.ended.catch(() => {});
  await application.running();
  return {
    application,
    logged,
    send: (id: string, events: number[], call?: SendOptions) => application.send(sums, id, events, call),
    get: (id: string) => application.read(sums.states.view).get(id),
    [Symbol.asyncDispose]: () => application.close(),
  };
}

/** Runs a release for one command, and returns the state after it. */
async function sumAfter(name: string, release: Release, events: number[] = []): Promise<number | null> {
  await using service = await deploy(name, release);
  await service.send("a", events);
  return await service.get("a");
}

async function deleteRecords(topic: string): Promise<void> {
  const [outcome] = await kafka.admin().records.delete([{ topic, partition: 0, offset: -1 }]);
  assert.ifError(outcome?.error);
}

test("a decider replays its events when it adopts or changes a version, and keeps its snapshot otherwise", async () => {
  assert.equal(await sumAfter("adopt", { partitions: 2 }, [1, 2]), 3);
  assert.equal(await sumAfter("adopt", { version: 2, evolve: tenfold }, [3]), 60);
  assert.equal(await sumAfter("adopt", { version: 2 }, [4]), 64);
  await assert.rejects(deploy("adopt"), /adopt has run with a version/);
  assert.equal(await sumAfter("adopt", { version: 1 }, [5]), 15);
  await rm(join(directory, "adopt-app"), { recursive: true });
  assert.equal(await sumAfter("adopt", { version: 1 }), 15);
});

test("a replay accepts an invalid state between the events of a command, but not after them", async () => {
  assert.equal(await sumAfter("between", { version: 1, state: notNegative }, [-2, 3]), 1);
  assert.equal(await sumAfter("between", { version: 2, state: notNegative }), 1);
  const negated = { version: 3, state: notNegative, evolve: (sum: number, event: number) => sum - event };
  await assert.rejects(deploy("between", negated), /offset 1 of between-events-0 cannot be replayed: negative/);
});

test("a replay stops at an event for which evolve throws, and corrected code continues there", async () => {
  await sumAfter("throws", { version: 1 }, [1, 2, 3]);
  const evolve = (sum: number, event: number): number => (event === 2 ? assert.fail("unknown") : sum + event);
  await assert.rejects(deploy("throws", { version: 2, evolve }), /offset 1 of throws-events-0 .*: unknown/);
  assert.equal(await sumAfter("throws", { version: 2 }), 6);
});

test("a replay of deleted events is refused, and the previous release keeps its states", async () => {
  for (const [name, first] of [
    ["deleted", {}],
    ["trimmed", { version: 1 }],
  ] as const) {
    await sumAfter(name, first, [1, 2]);
    await kafka.admin().records.delete([{ topic: `${name}-events`, partition: 0, offset: 1 }]);
    await assert.rejects(deploy(name, { version: 2 }), /events before offset 1 were deleted/);
    assert.equal(await sumAfter(name, first), 3);
  }
});

test("a version is refused if the events expire, have other partitions than the commands, or a second writer", async () => {
  await createTopics({ "expiring-events": 1, "uneven-events": 2 });
  await assert.rejects(deploy("expiring", { version: 1 }), /alter topic expiring-events retention.ms=-1$/);
  await assert.rejects(deploy("uneven", { version: 1 }), /same number of partitions, not 1 and 2/);
  const project: Release["project"] = ({ states }) => states.toStream().to("written-events");
  await assert.rejects(deploy("written", { version: 1, project }), /no other step may write to written-events/);
});

test("another applicationId is refused if it would repeat commands or start without the states", async () => {
  const options = { applicationId: "moved-second" };
  {
    await using first = await deploy("moved");
    await assert.rejects(deploy("moved", { options }), /the application moved-app runs the decider moved/);
    await first.send("a", [5]);
  }
  await assert.rejects(deploy("moved", { options, version: 1 }), /would execute its commands again/);
  await deleteRecords("moved-commands");
  await assert.rejects(deploy("moved", { options }), /moved-second has no states/);
  assert.equal(await sumAfter("moved", { options, version: 1 }, [1]), 6);
});

test("a decider whose first transaction was aborted starts again, and executes its command", async (t) => {
  const partitions = [{ topic: "aborted-events", partition: 0 }];
  const isWritten = async (): Promise<void> =>
    assert.ok((await kafka.admin().records.offsets(partitions, "latest"))[0]?.offset);
  const release = (hasBug: boolean): Release => ({
    project: ({ states }) =>
      states.toStream().forEach(async () => {
        await t.waitFor(isWritten, { timeout: 30_000 });
        if (hasBug) throw new Error("a bug");
      }),
  });
  await createTopics({ "aborted-commands": 1 });
  await kafka.producer().send("aborted-commands", { key: "a", value: "[5]" });
  const failing = deploy("aborted", release(true)).then(({ application }) => application.ended);
  await assert.rejects(failing, /a bug/);
  assert.equal(await sumAfter("aborted", release(false), [1]), 6);
});

test("a decider whose offsets and commands have expired executes the commands that came later", async () => {
  await sumAfter("expired", {}, [5]);
  await deleteRecords("expired-commands");
  assert.ifError((await kafka.admin().groups.delete(["expired-app"]))[0]?.error);
  await kafka.producer().send("expired-commands", { key: "a", value: "[1]" });
  assert.equal(await sumAfter("expired", {}), 6);
});

test("a new store that lacks earlier events is refused with a version, and logged without one", async () => {
  await createTopics({ rates: 1 });
  const project: Release["project"] = ({ events, states }, builder) => {
    const rates = builder.table("rates", { key: text, value: int64, store: "rates" });
    events.join(rates, (event, rate) => event * rate);
    events.groupBy(String, { name: "by-size", key: text }).count({ store: "sizes" });
    states.toStream().groupByKey().count({ store: "changes" });
  };
  for (const [name, release] of [
    ["versioned", { version: 1 }],
    ["plain", {}],
  ] as const) {
    await using first = await deploy(name, release);
    await first.send("a", [1]);
    await kafka.admin().groups.caughtUp(`${name}-app`);
  }
  await assert.rejects(deploy("versioned", { version: 1, project }), /new stores: sizes, changes\. .*kafka\.table/);
  await using allowed = await deploy("versioned", { version: 1, project, partialStores: ["sizes", "changes"] });
  assert.deepEqual(allowed.logged, []);
  await using plain = await deploy("plain", { project });
  assert.match(plain.logged.join(), /new stores: sizes, changes\./);
});

test("after groups.caughtUp a projection behind a repartition topic has the caller's own write", async () => {
  const project: Release["project"] = ({ events }) =>
    events.groupBy(() => "all", { name: "all", key: text }).count({ store: "total" });
  await using service = await deploy("own", { version: 1, partitions: 2, project });
  for (let count = 1; count <= 5; count++) {
    await service.send(`id ${count}`, [1]);
    await kafka.admin().groups.caughtUp("own-app");
    assert.equal(await service.application.read({ store: "total" }).get("all"), count);
  }
});

test("a command that is unreadable or has an invalid or oversized result fails alone, and is logged", async () => {
  const state = { ...int64, encode: (sum: number) => (sum > 100 ? Buffer.alloc(2 ** 20) : notNegative.encode(sum)) };
  await using service = await deploy("alone", { state });
  const raw = new CommandSender(kafka, { name: "alone", types: { ...types, command: text } });
  const failure = { name: "CommandRefused", isUnexpected: true };
  await Promise.all([
    service.send("a", [1]),
    assert.rejects(service.send("a", [-5]), { ...failure, code: "BAD_VALUE", message: /negative/ }),
    assert.rejects(service.send("a", [0.5]), failure),
    assert.rejects(service.send("a", [200]), { ...failure, code: "MESSAGE_TOO_LARGE" }),
    assert.rejects(service.send("a", Array(100_000).fill(0)), { ...failure, code: "MESSAGE_TOO_LARGE" }),
    assert.rejects(raw.send("a", "{"), { ...failure, message: /cannot be deserialized/ }),
    service.send("a", [2]),
  ]);
  assert.equal(await service.get("a"), 3);
  assert.equal(service.logged.length, 5);
});

test("onBadRecord still decides about a bad command, and its sender gets the reason", async () => {
  const options = { onBadRecord: { deadLetterTopic: "letters" } };
  await using service = await deploy("lettered", { state: notNegative, options });
  await assert.rejects(service.send("a", [-1]), { name: "CommandRefused", message: /negative/ });
  await using letters = await kafka.table("letters", { value: text });
  assert.deepEqual([...letters.rows], [["a", "[-1]"]]);
  await using stopping = await deploy("stopping", { state: notNegative, options: { onBadRecord: "stop" } });
  await assert.rejects(stopping.send("a", [-1]), { code: "CLOSED", message: /application has failed: .*negative/ });
});

test("a command is executed once even if a step after the states throws and is skipped", async () => {
  const project: Release["project"] = ({ states }) => states.toStream().peek(() => assert.fail("broken"));
  await using service = await deploy("skipped", { project, options: { onBadRecord: "skip" } });
  for (const _try of [1, 2]) await service.send("a", [1], { commandId: "same" });
  assert.equal(await service.get("a"), 1);
});

test("a refusal keeps its code, also for a repeated command, and only a bug in decide is logged", async () => {
  const decide = ([kind]: number[]): never => {
    throw kind === 1 ? Object.assign(new Error("not covered"), { code: "NOT_COVERED" }) : new TypeError("no function");
  };
  await using service = await deploy("codes", { decide });
  for (const _try of [1, 2]) {
    await assert.rejects(service.send("a", [1], { commandId: "1" }), { code: "NOT_COVERED", message: "not covered" });
    await assert.rejects(service.send("a", [2], { commandId: "2" }), { isUnexpected: true, message: "no function" });
  }
  assert.deepEqual(service.logged, ["A command for codes failed: no function"]);
});
