/** `history`, `last` and `follow`, with the index and by scanning. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json } from "@samsa/client";
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { numbers, type OneNode } from "../client/one-node.ts";
import { collect, modes, onOneNode, valuesOf } from "./keyed-scene.ts";

const keyed = { keyed: true };
const recordsOf = (key: string, values: readonly string[]) => values.map((value) => ({ key, value }));

async function settingsOf({ kafka }: OneNode, name: string): Promise<string[]> {
  const keys = ["retention.ms", "samsa.key.index"];
  const [described] = await kafka.admin().configs.describe([{ type: "topic", name }], { keys });
  return keys.map((key) => described?.configs?.find((each) => each.name === key)?.value ?? "off");
}

for (const mode of modes) {
  test(`${mode}: history and last return the records of one key, in pages and in both directions`, (t) =>
    onOneNode(t, mode, async (scene) => {
      const topic = scene.kafka.topic("accounts", keyed);
      const all = numbers(0, 1100);
      await topic.send(all.flatMap((value) => ["ann", "anne", ""].map((key) => ({ key, value }))));
      assert.deepEqual(await settingsOf(scene, "accounts"), ["-1", mode === "index" ? "strict" : "off"]);
      const history = await topic.history("ann");
      assert.deepEqual(valuesOf(history), all);
      assert.deepEqual(await Array.fromAsync(topic.history("ann")), history);
      assert.deepEqual(await topic.history("ann", { newestFirst: true }), history.toReversed());
      const after = history[1094]?.offset;
      assert.deepEqual(await topic.history("ann", { after, limit: 2 }), history.slice(1095, 1097));
      assert.deepEqual(await topic.history("ann", { after, newestFirst: true }), history.slice(1095).reverse());
      assert.deepEqual(await topic.history("ann", { after: history.at(-1)?.offset }), []);
      assert.deepEqual(await topic.last("ann"), history.at(-1));
      assert.equal((await topic.last(""))?.value, "1099");
      assert.equal(await topic.last("nobody"), undefined);
      await assert.rejects(topic.history("ann", { after: 9999 }), { code: "OFFSET_OUT_OF_RANGE" });
    }));

  test(`${mode}: a key's reads have only committed records, and wait only for the key's own transaction`, (t) =>
    onOneNode(t, mode, async ({ kafka, until }) => {
      await kafka.admin().topics.create([{ name: "accounts", partitions: 1 }]);
      const topic = kafka.topic("accounts", keyed);
      const followed = collect(topic.follow("ann"));
      const producer = kafka.producer({ transactionalId: "writer", compression: "gzip" });
      const aborted = producer.transaction(async (transaction) => {
        await transaction.send("accounts", { key: "ann", value: "aborted" });
        throw new Error("no");
      });
      await assert.rejects(aborted);
      await producer.transaction(async (transaction) => {
        await transaction.send("accounts", { key: "ann", value: "committed" });
        await topic.send({ key: "bob", value: "plain" });
        assert.deepEqual(valuesOf(await topic.history("bob")), ["plain"]);
        assert.equal((await topic.last("bob"))?.value, "plain");
        await assert.rejects(topic.last("ann", { timeoutMs: 2000 }), { code: "TIMED_OUT", message: /transaction/ });
        assert.deepEqual(followed.values, []);
      });
      assert.deepEqual(valuesOf(await topic.history("ann")), ["committed"]);
      await until("the follower has the record", () => followed.values.length > 0);
      assert.deepEqual(followed.values, ["committed"]);
    }));

  test(`${mode}: a key in another partition is found, and a key in several partitions fails`, (t) =>
    onOneNode(t, mode, async (scene) => {
      const { kafka, until } = scene;
      await scene.createTopic("old", 0, { partitions: 3 });
      const topic = kafka.topic("old", keyed);
      const followed = collect(topic.follow("ann"));
      const partition = (murmur2PartitionForKey(Buffer.from("ann"), 3) + 1) % 3;
      const { offset } = await topic.send({ key: "ann", value: "0", partition });
      await topic.send({ key: "ann", value: "1", partition });
      assert.deepEqual(valuesOf(await topic.history("ann")), ["0", "1"]);
      assert.deepEqual(await settingsOf(scene, "old"), ["604800000", mode === "index" ? "on" : "off"]);
      const continued = collect(topic.follow("ann", { after: offset }));
      const bob = collect(topic.follow("bob"));
      await until("the followers have the records", () => followed.values.length + continued.values.length === 3);
      // Another client adds the partition, so the reader's metadata lacks it.
      await using other = scene.connect();
      await other.admin().topics.addPartitions([{ name: "old", partitions: 4 }]);
      await other.topic("old").send(["ann", "bob"].map((key) => ({ key, value: "2", partition: 3 })));
      const split = { code: "KEY_IN_SEVERAL_PARTITIONS", message: /murmur2_random/ };
      await assert.rejects(topic.last("ann"), split);
      await assert.rejects(topic.history("ann", { limit: 1 }), split);
      await until("the followers notice", () => followed.outcome !== undefined && bob.values.length > 0);
      assert.deepEqual(followed, { values: ["0", "1"], outcome: split.code });
      assert.deepEqual(bob, { values: ["2"], outcome: undefined });
    }));

  test(`${mode}: followers get each record of their key once, whenever they start and however slow they are`, (t) =>
    onOneNode(t, mode, async ({ kafka, sleep, until }) => {
      const topic = kafka.topic("chats", keyed);
      const all = numbers(0, 60).map((value) => value.padEnd(5000));
      const stalled = Promise.withResolvers<void>();
      const followers = [
        collect(topic.follow("ann"), () => stalled.promise),
        collect(topic.follow("ann"), () => sleep(40)),
      ];
      for (const [index, value] of all.entries()) {
        if (index % 6 === 0) followers.push(collect(topic.follow("ann")));
        await topic.send(["ann", "bob"].map((key) => ({ key, value })));
      }
      await until("a stalled follower delays no other", () =>
        followers.slice(1).every(({ values }) => values.length >= 60),
      );
      const { requests } = kafka.statistics();
      stalled.resolve();
      await until("the stalled follower catches up", () => followers.every(({ values }) => values.length >= 60));
      assert(kafka.statistics().requests > requests, "the stalled follower's records were dropped, and are read again");
      await kafka.close();
      await until("the loops end", () => followers.every(({ outcome }) => outcome !== undefined));
      for (const follower of followers) assert.deepEqual(follower, { values: all, outcome: "ended" });
    }));

  test(`${mode}: deleted records and a replaced topic are no silent gap for the readers of a key`, (t) =>
    onOneNode(t, mode, async (scene) => {
      const { kafka, until } = scene;
      const topic = kafka.topic("chats", keyed);
      await topic.send(recordsOf("ann", numbers(0, 5)));
      const [deleted] = await kafka.admin().records.delete([{ topic: "chats", partition: 0, offset: 3 }]);
      assert.equal(deleted?.error, undefined);
      assert.deepEqual(valuesOf(await topic.history("ann")), ["3", "4"]);
      assert.deepEqual(valuesOf(await topic.history("ann", { after: 2 })), ["3", "4"]);
      const lost = { code: "OFFSET_OUT_OF_RANGE", message: /from offset 2 to 2 were deleted/ };
      await assert.rejects(topic.history("ann", { after: 1 }), lost);
      await assert.rejects(topic.history("ann", { after: 1, newestFirst: true }), lost);
      await assert.rejects(topic.follow("ann", { after: 1 }).next(), lost);
      await assert.rejects(topic.follow("ann", { after: 5 }).next(), { message: /has no offset 5/ });

      const [ann, bob] = [collect(topic.follow("ann")), collect(topic.follow("bob"))];
      await until("the follower has the history", () => ann.values.length === 2);
      await using other = scene.connect();
      await other.admin().topics.delete(["chats"]);
      await other.topic("chats", keyed).send([...recordsOf("ann", numbers(10, 20)), { key: "bob", value: "new" }]);
      assert.deepEqual(valuesOf(await topic.history("ann")), numbers(10, 20));
      await until("the followers notice", () => ann.outcome !== undefined && bob.values.length > 0);
      assert.deepEqual(ann, { values: ["3", "4"], outcome: "OFFSET_OUT_OF_RANGE" });
      assert.deepEqual(bob, { values: ["new"], outcome: undefined });
    }));
}

for (const change of ["another partitioner", "new partitions"])
  test(`running followers of a topic that stops being strict miss nothing after ${change}`, (t) =>
    onOneNode(t, "index", async (scene) => {
      const { kafka, until } = scene;
      await scene.createTopic("chats", 0, { partitions: 2, configs: { "samsa.key.index": "strict" } });
      const topic = kafka.topic("chats", keyed);
      const [ann, bob] = [collect(topic.follow("ann")), collect(topic.follow("bob"))];
      await topic.send({ key: "ann", value: "0" });
      await until("the follower has the record", () => ann.values.length > 0);
      await using other = scene.connect();
      await other.admin().configs.alter([{ type: "topic", name: "chats", set: { "samsa.key.index": "on" } }]);
      if (change === "new partitions") await other.admin().topics.addPartitions([{ name: "chats", partitions: 3 }]);
      for (const key of ["ann", "bob"]) {
        const partition = change === "new partitions" ? 2 : 1 - murmur2PartitionForKey(Buffer.from(key), 2);
        await other.topic("chats").send({ key, value: "1", partition });
      }
      await until("the followers notice", () => ann.outcome !== undefined && bob.values.length > 0);
      assert.deepEqual(ann, { values: ["0"], outcome: "KEY_IN_SEVERAL_PARTITIONS" });
      assert.deepEqual(bob, { values: ["1"], outcome: undefined });
    }));

test("a slow follower fails if its key's first records are deleted, also in a topic that is not strict", (t) =>
  onOneNode(t, "index", async (scene) => {
    const { kafka, sleep } = scene;
    await scene.createTopic("old", 0, { partitions: 2 });
    const pages = (await kafka.keys()).topic("old").follow(Buffer.from("ann"));
    assert.deepEqual((await pages.next()).value, []);
    const large = numbers(0, 2).map((value) => value.padEnd(40_000));
    await kafka.topic("old").send(recordsOf("ann", large));
    await sleep(1000);
    const partition = murmur2PartitionForKey(Buffer.from("ann"), 2);
    await kafka.admin().records.delete([{ topic: "old", partition, offset: 2 }]);
    await assert.rejects(pages.next(), { code: "OFFSET_OUT_OF_RANGE", message: /from offset 0 to 1 were deleted/ });
  }));

test("a record that cannot be deserialized fails only the readers of its key", (t) =>
  onOneNode(t, "index", async ({ kafka, until }) => {
    const topic = kafka.topic("chats", { value: json<number>(), keyed: true });
    const stop = new AbortController();
    const [ann, bob] = [collect(topic.follow("ann")), collect(topic.follow("bob", { signal: stop.signal }))];
    await kafka.topic("chats").send([...recordsOf("ann", ["1", "{", "3"]), ...recordsOf("bob", ["1", "2"])]);
    await until("the records arrive", () => ann.outcome !== undefined && bob.values.length === 2);
    assert.deepEqual(ann, { values: [1], outcome: "BAD_VALUE" });
    await assert.rejects(topic.history("ann"), { code: "BAD_VALUE", message: /at offset \d+ of chats-/ });
    assert.equal((await topic.last("ann"))?.value, 3);
    stop.abort();
    await until("the signal ends the loop", () => bob.outcome === "ended");
  }));

test("a waiting follower ends when its iterator is closed, as by a stream or a GraphQL server", (t) =>
  onOneNode(t, "index", async ({ kafka, sleep, until }) => {
    const topic = kafka.topic("chats", keyed);
    const iterators = [topic.follow("ann"), topic.follow("bob"), kafka.queue("mails").follow("7")];
    const followers = iterators.map((iterator) => collect(iterator as AsyncIterable<never>));
    await sleep(1000);
    const error = new Error("the page has left");
    const closing = Promise.allSettled(iterators.map((each, at) => (at === 1 ? each.throw?.(error) : each.return?.())));
    await until("the loops end", () => followers.every(({ outcome }) => outcome === "ended"));
    assert.deepEqual((await closing)[1], { status: "rejected", reason: error });
    await sleep(10_000);
    const { requests } = kafka.statistics();
    await sleep(20_000);
    assert.equal(kafka.statistics().requests, requests);
  }));

test("the methods for keys refuse a topic that is not keyed, and invalid arguments", (t) =>
  onOneNode(t, "index", async ({ kafka }) => {
    await assert.rejects(kafka.topic("plain").last("ann"), { code: "BAD_OPTION", message: /keyed: true/ });
    const topic = kafka.topic("chats", keyed);
    await assert.rejects(topic.history("ann", { after: -1 }), /after is -1/);
    await assert.rejects(topic.follow("ann", { from: 1 } as never).next(), /has no option from/);
    await assert.rejects(topic.last(undefined as never), { code: "BAD_VALUE" });
    await assert.rejects(topic.append("ann", ["a"], { after: undefined as never }), /after is missing.*use send/);
    await assert.rejects(topic.append("ann", [], { after: null }), /at least one value/);
    await assert.rejects(topic.append("ann", "text" as never, { after: null }), /expected a list/);
    await assert.rejects(topic.respond({} as never, "ann"), /expects a Request/);
    assert.deepEqual(await kafka.admin().topics.list(), []);
  }));
