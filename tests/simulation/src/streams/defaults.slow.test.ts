/** Applications that set no option: slow calls, lookups on several instances, and new versions with unnamed stores. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { Builder, json, type Stream, text, tumbling, type View } from "@samsa/streams";
import { applicationId, StreamsNode } from "./streams-node.ts";

const types = { key: text, value: text };
/** Longer than the timeouts of a transaction and of a send. */
const slowMs = 130_000;

type Lines = Stream<string, string>;

async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

const slowSteps: Record<string, (lines: Lines, call: () => Promise<unknown>) => unknown> = {
  mapAsync: (lines, call) => lines.mapAsync(call, { concurrency: 2 }),
  forEach: (lines, call) => lines.forEach(call),
  process: (lines, call) => lines.process(() => ({ process: call })),
};

for (const [name, addStep] of Object.entries(slowSteps))
  test(`a slow call of ${name} runs once, and holds up no reader of the output`, () =>
    StreamsNode.with({ in: 1, out: 1 }, async (node) => {
      let calls = 0;
      await node.run("instance", ({ clock }) => {
        const builder = new Builder(types);
        const lines = builder.stream("in");
        lines.to("out");
        addStep(lines, () => sleep(clock, ++calls === 1 ? slowMs : 0));
        return builder;
      });
      await node.kafka.producer().send("in", { key: "a", value: "result" });
      await node.until("the call begins", () => calls === 1);
      await node.sleep(1000);
      await node.kafka.producer().send("out", { value: "other" });
      assert.deepEqual(await node.values("out"), ["other"]);
      await node.sleep(slowMs);
      assert.deepEqual([await node.values("out"), calls], [["other", "result"], 1]);
    }));

test("close gives up a call that hangs, and the next start repeats its record", () =>
  StreamsNode.with({ in: 1, out: 1 }, async (node) => {
    const signals: AbortSignal[] = [];
    const build = (): Builder => {
      const builder = new Builder(types);
      const lines = builder.stream("in");
      lines.to("out");
      lines.mapAsync(
        (value, _key, { signal }) => (signals.push(signal) === 1 ? new Promise(() => {}) : Promise.resolve(value)),
        { concurrency: 1 },
      );
      return builder;
    };
    const first = await node.run("first", build);
    await node.kafka.producer().send("in", { key: "a", value: "result" });
    await node.until("the call begins", () => signals.length === 1);
    await first.close();
    assert.deepEqual([signals[0]?.aborted, await node.values("out")], [true, []]);
    await node.run("second", build);
    await node.kafka.admin().groups.caughtUp(applicationId);
    assert.deepEqual(await node.values("out"), ["result"]);
  }));

test("a read of another instance's rows names that instance, unless it asks for the local ones", () =>
  StreamsNode.with({ in: 2 }, async (node) => {
    const build = (): Builder => {
      const builder = new Builder(types);
      const byKey = builder.stream("in").groupByKey();
      byKey.count({ store: "counts" });
      byKey.window(tumbling({ sizeMs: 1000, graceMs: 0 })).count({ store: "windows" });
      return builder;
    };
    const first = await node.run("first", build);
    const second = await node.run("second", build, { endpoint: "second:80" });
    const keys = [..."abcdefgh"];
    await node.kafka.producer().send(
      "in",
      keys.map((key) => ({ key, value: "x" })),
    );
    await node.until("each has a task", () => first.tasks.length === 1 && second.tasks.length === 1);
    await node.kafka.admin().groups.caughtUp(applicationId);
    await node.sleep(2000);
    const view: View<string, number> = { store: "counts" };
    const own = keys.filter((key) => first.hasRows(view, key));
    const other = keys.find((key) => !own.includes(key)) ?? assert.fail();
    const missing = [..."ijklmnop"].find((key) => first.hasRows(view, key)) ?? assert.fail();
    const rows = first.read(view);
    const windows = first.read<{ key: string; startMs: number; endMs: number }, number>({ store: "windows" });
    const ofSecond = { code: "NOT_LEADER_OR_FOLLOWER", message: /the instance at second:80/ };
    assert.deepEqual([await rows.get(own[0] ?? ""), await rows.get(missing)], [1, null]);
    for (const read of [
      rows.get(other),
      rows.range().next(),
      rows.approximateCount(),
      windows.windows(other).next(),
    ].map((each) => assert.rejects(each, ofSecond)))
      await read;
    assert.equal((await collect(windows.windows(own[0] ?? ""))).length, 1);
    assert.deepEqual(
      await collect(rows.local().range()),
      own.map((key) => [key, 1]),
    );
    await assert.rejects(second.read(view).get(own[0] ?? ""), /belongs to the instance \S+ on \S+/);
  }));

test("a version with another unnamed store is refused, and continues with the names that the error prints", () =>
  StreamsNode.with({ in: 1, sums: 1 }, async (node) => {
    const deploy = async (cents: number, count: object | undefined, sum: object): Promise<void> => {
      const build = (): Builder => {
        const builder = new Builder({ key: text, value: json<number>() });
        const byKey = builder.stream("in").groupBy(() => "all");
        if (count !== undefined) byKey.count(count);
        byKey
          .aggregate(
            () => 0,
            (all, each) => all + each,
            sum,
          )
          .toStream()
          .to("sums");
        return builder;
      };
      await using _application = await node.run("instance", build);
      await node.kafka.producer().send("in", { key: "ann", value: `${cents}` });
      await node.kafka.admin().groups.caughtUp(applicationId);
    };
    await deploy(500, undefined, {});
    const refusal = await deploy(0, {}, {}).then(() => assert.fail("it has started"), String);
    assert.match(refusal, /Name the stores of count \(defaults.slow.test.ts:\d+\), aggregate \(/);
    const [, store] = /\{ store: "(.+?)" \}/.exec(refusal) ?? [];
    await deploy(300, { store: "count" }, { store });
    assert.deepEqual(await node.values("sums"), ["500", "800"]);
  }));

for (const repartitions of [0, 1, 2])
  test(`the result of a quiet application with ${repartitions} repartitions waits for as many commit intervals`, () =>
    StreamsNode.with({ in: 1, out: 1 }, async (node) => {
      const builder = new Builder(types);
      let lines = builder.stream("in");
      for (let count = 0; count < repartitions; count++) lines = lines.repartition();
      lines.to("out");
      await (await node.run("instance", () => builder)).running();
      await node.sleep(5000);
      await node.kafka.producer().send("in", { key: "a", value: "result" });
      await node.sleep(100 * repartitions + 70);
      assert.deepEqual(await node.values("out"), ["result"]);
    }));

test("a global table refuses a topic that expires, and a table does so only if it would begin without some rows", () =>
  StreamsNode.with({ in: 1, rows: 1 }, async (node) => {
    const start = async (kind: "table" | "globalTable", id: string, options: object = {}): Promise<void> => {
      const builder = new Builder(types);
      builder[kind]("rows", { store: "rows", ...options });
      builder.stream("in").forEach(() => {});
      await using _application = await node.run("instance", () => builder, { applicationId: id });
      await node.kafka.admin().groups.caughtUp(id);
    };
    const refusal = /samsa configs alter topic rows cleanup.policy=compact/;
    await node.kafka.producer().send("rows", { key: "a", value: "row" });
    await assert.rejects(start("globalTable", "global"), refusal);
    await start("table", "old");
    await node.kafka.admin().records.delete([{ topic: "rows", partition: 0, offset: 1 }]);
    await assert.rejects(start("table", "new"), refusal);
    await start("table", "old");
    await start("table", "new", { allowExpiry: true });
  }));

for (const onBadRecord of [{ deadLetterTopic: "dead" }, () => ({ deadLetterTopic: "dead" })])
  test(`a dead letter topic in an ${typeof onBadRecord === "object" ? "option" : "option's result"} has no retention`, () =>
    StreamsNode.with({ in: 1 }, async (node) => {
      const builder = new Builder({ key: text, value: json() });
      builder.stream("in").forEach(() => {});
      await node.kafka.producer().send("in", { key: "a", value: "{" });
      await node.run("instance", () => builder, { onBadRecord });
      await node.kafka.admin().groups.caughtUp(applicationId);
      await node.sleep(1000);
      const [found] = await node.kafka
        .admin()
        .configs.describe([{ type: "topic", name: "dead" }], { keys: ["retention.ms"] });
      assert.deepEqual([await node.values("dead"), found?.configs?.[0]?.value], [["{"], "-1"]);
    }));

test("merged topics can have different numbers of partitions, and one that grows is read", () =>
  StreamsNode.with({ narrow: 1, wide: 3, out: 1 }, async (node) => {
    const build = (): Builder => {
      const builder = new Builder(types);
      builder
        .stream("narrow")
        .merge(builder.stream("wide"))
        .groupBy(() => "all")
        .window(tumbling({ sizeMs: 1000, graceMs: 0 }), { emit: "close" })
        .count()
        .toStream()
        .map((count, { key }) => [key, String(count)])
        .to("out", types);
      return builder;
    };
    await node.run("instance", build, { metadataAgeMsMax: 5000 });
    const send = (topic: string, partition: number) => node.kafka.producer().send(topic, { value: "x", partition });
    const closeWindow = async (): Promise<void> => {
      await node.sleep(2000);
      await send("wide", 2);
      await node.sleep(20_000);
    };
    await Promise.all([send("narrow", 0), send("wide", 1)]);
    await closeWindow();
    assert.equal((await node.values("out"))[0], "2");
    await node.kafka.admin().topics.addPartitions([{ name: "narrow", partitions: 2 }]);
    await node.sleep(40_000);
    await Promise.all([send("narrow", 1), send("narrow", 1), send("narrow", 1)]);
    await closeWindow();
    assert.deepEqual((await node.values("out")).slice(0, 3), ["2", "1", "3"]);
  }));
