/** Conditional appends, and what reads and followers of keys cost. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError } from "@samsa/client";
import { Deadline, fetchOnce, iterateCompleteBatches, murmur2PartitionForKey } from "@samsa/client/internals";
import { numbers } from "../client/one-node.ts";
import { collect, onOneNode, valuesOf } from "./keyed-scene.ts";

const keyed = { keyed: true };

test("of concurrent appends to a key exactly one wins, and the others get the key's last offset", (t) =>
  onOneNode(t, "index", async (scene) => {
    await using other = scene.connect();
    const topics = [scene.kafka, other].map((kafka) => kafka.topic("accounts", keyed));
    const log: string[] = [];
    let after: number | null = null;
    for (const round of numbers(0, 3)) {
      const options = { after, headers: { round } };
      const appends = [...topics, ...topics].map((topic, writer) =>
        topic.append("ann", [`${writer}a`, `${writer}b`], options),
      );
      const outcomes: PromiseSettledResult<{ offset: number }>[] = await Promise.allSettled(appends);
      const winner = outcomes.findIndex(({ status }) => status === "fulfilled");
      log.push(`${winner}a`, `${winner}b`);
      after = (outcomes[winner] as PromiseFulfilledResult<{ offset: number }>).value.offset;
      for (const loser of appends.toSpliced(winner, 1))
        await assert.rejects(loser, { code: "APPEND_CONFLICT", lastOffset: after, retriable: false });
    }
    const history = (await topics[0]?.history("ann")) ?? [];
    assert.deepEqual(valuesOf(history), log);
    assert.equal(history.at(-1)?.offset, after);
    assert.equal(history.at(-2)?.headers.round?.toString(), "2");
    await assert.rejects(async () => topics[0]?.append("bob", ["a"], { after }), { lastOffset: null });
  }));

test("an append whose response is lost is neither repeated nor a conflict", (t) =>
  onOneNode(t, "index", async (scene) => {
    const { simulation, kafka, sleep } = scene;
    await using cutOff = scene.connect({ world: simulation.world("cut-off"), timeoutMs: 200_000 });
    const [topic, others] = [cutOff.topic("accounts", keyed), kafka.topic("accounts", keyed)];
    const { offset: after } = await topic.append("ann", ["first"], { after: null });
    await others.append("bob", ["theirs"], { after: null });
    simulation.network.partition("node", "cut-off", { oneWay: true });
    const outcomes = Promise.allSettled([
      topic.append("ann", ["a", "b"], { after }),
      topic.append("bob", ["ours"], { after: null }),
    ]);
    await sleep(1000);
    const written = await others.last("ann");
    assert.equal(written?.value, "b");
    await others.append("ann", ["later"], { after: written.offset });
    await sleep(45_000);
    simulation.network.healAll();
    const [ann, bob] = await outcomes;
    assert(cutOff.statistics().retries > 0, "the appends were sent again");
    assert.deepEqual(ann, { status: "fulfilled", value: { partition: written.partition, offset: written.offset } });
    assert.equal(bob.status === "rejected" && KafkaError.is(bob.reason) && bob.reason.code, "APPEND_CONFLICT");
    assert.deepEqual(valuesOf(await topic.history("ann")), ["first", "a", "b", "later"]);
  }));

test("an append to an existing topic goes to the partition that has the key", (t) =>
  onOneNode(t, "index", async ({ kafka }) => {
    await kafka.admin().topics.create([{ name: "old", partitions: 3 }]);
    const partition = (murmur2PartitionForKey(Buffer.from("ann"), 3) + 1) % 3;
    const { offset } = await kafka.topic("old").send({ key: "ann", value: "theirs", partition });
    const topic = kafka.topic("old", keyed);
    await assert.rejects(topic.append("ann", ["new"], { after: null }), { lastOffset: offset });
    assert.equal((await topic.append("ann", ["ours"], { after: offset })).partition, partition);
    assert.deepEqual(valuesOf(await topic.history("ann")), ["theirs", "ours"]);
  }));

test("an append removes the retention that a topic inherits, but a read does not, and a topic's own retention stays", (t) =>
  onOneNode(t, "index", async (scene) => {
    const { kafka } = scene;
    const admin = kafka.admin();
    await admin.topics.create([{ name: "inherited" }, { name: "own", configs: { "retention.ms": "60000" } }]);
    const retentionOf = async (name: string) =>
      (await admin.configs.describe([{ type: "topic", name }], { keys: ["retention.ms"] }))[0]?.configs?.[0]?.value;
    await kafka.topic("inherited", keyed).history("ann");
    assert.equal(await retentionOf("inherited"), "604800000");
    const writer = scene.connect();
    const appends = ["inherited", "own"].map((name) => writer.topic(name, keyed).append("ann", ["a"], { after: null }));
    await Promise.all([...appends, writer.close()]);
    assert.deepEqual([await retentionOf("inherited"), await retentionOf("own")], ["-1", "60000"]);
  }));

test("an append that is too large is refused with its size and the limit's name", (t) =>
  onOneNode(t, "index", async ({ kafka }) => {
    await kafka.admin().topics.create([{ name: "accounts", configs: { "max.message.bytes": "1000" } }]);
    const topic = kafka.topic("accounts", keyed);
    const refusal = { code: "MESSAGE_TOO_LARGE", message: /have \d+ bytes.*max\.message\.bytes/ };
    // A broker would close the connection for the second one.
    for (const bytes of [2000, 70_000_000])
      await assert.rejects(topic.append("ann", ["v".repeat(bytes)], { after: null, timeoutMs: 2000 }), refusal);
  }));

test("an append waits for an open transaction on its key, and closing waits for the append", (t) =>
  onOneNode(t, "index", async (scene) => {
    const other = scene.connect();
    const topic = other.topic("accounts", keyed);
    await topic.last("ann");
    let ending: Promise<unknown> | undefined;
    const aborted = scene.kafka.producer({ transactionalId: "writer" }).transaction(async (transaction) => {
      await transaction.send("accounts", { key: "ann", value: "aborted" });
      const late = topic.append("ann", ["late"], { after: null, timeoutMs: 500 });
      await assert.rejects(late, { code: "TIMED_OUT", message: /may have been appended/ });
      await topic.append("bob", ["free"], { after: null, timeoutMs: 500 });
      await scene.sleep(500);
      ending = Promise.all([topic.append("ann", ["waited"], { after: null }), other.close()]);
      await scene.sleep(1000);
      throw new Error("no");
    });
    await assert.rejects(aborted, /^Error: no$/);
    await ending;
    assert.deepEqual(valuesOf(await scene.kafka.topic("accounts", keyed).history("ann")), ["waited"]);
  }));

test("append is refused by name if the brokers lack it", (t) =>
  onOneNode(t, "scan", async ({ kafka }) => {
    const refusal = { code: "UNSUPPORTED_VERSION", message: /append to accounts needs Samsa/ };
    await assert.rejects(kafka.topic("accounts", keyed).append("ann", ["a"], { after: null }), refusal);
  }));

test("concurrent appends share a request, a read takes one, and followers share their fetches", (t) =>
  onOneNode(t, "index", async ({ kafka, until, sleep }) => {
    const configs = { "samsa.key.index": "strict" };
    await kafka.admin().topics.create([{ name: "chats", partitions: 4, configs }]);
    const topic = kafka.topic("chats", keyed);
    const requestsOf = async (work: () => Promise<unknown>): Promise<number> => {
      const { requests } = kafka.statistics();
      await work();
      return kafka.statistics().requests - requests;
    };
    const keys = numbers(0, 300);
    await topic.append("first", ["a"], { after: null });
    assert.equal(await requestsOf(() => Promise.all(keys.map((key) => topic.append(key, ["a"], { after: null })))), 1);
    assert.equal(await requestsOf(() => topic.history("7")), 1);
    assert.equal(await requestsOf(() => topic.last("nobody")), 1);
    const followers = keys.map((key) => collect(topic.follow(key)));
    await until("the followers have the history", () => followers.every(({ values }) => values.length === 1));
    const idle = await requestsOf(() => sleep(20_000));
    // The shared consumer also asks every five seconds whether the topic is still strict.
    const strictnessChecks = 4;
    assert(idle <= 6 + strictnessChecks, `${idle} requests while idle`);
    await topic.send({ key: "first", value: "b" });
    const live = await requestsOf(async () => {
      await topic.send(keys.map((key) => ({ key, value: "b" })));
      await until("the followers have the records", () => followers.every(({ values }) => values.length === 2));
    });
    assert(live <= 12, `${live} requests for a record of each key`);
  }));

test("a producer keeps compressed batches small in a keyed topic", (t) =>
  onOneNode(t, "index", async ({ kafka, simulation }) => {
    kafka.topic("keyed", keyed);
    await kafka.admin().topics.create([{ name: "plain" }]);
    const producer = kafka.producer({ compression: "gzip" });
    const batchesOf = async (topic: string): Promise<number> => {
      await producer.send(
        topic,
        numbers(0, 160).map((key) => ({ key, value: "v".repeat(1000) })),
      );
      const deadline = new Deadline(simulation.world("client").clock, 30_000);
      const options = { deadline, isReadCommitted: false, bytesMax: 1_000_000 };
      const { bytes } = await fetchOnce(kafka.cluster, { topic, partition: 0, offset: 0 }, options);
      return [...iterateCompleteBatches(bytes, [])].length;
    };
    assert((await batchesOf("keyed")) >= 10);
    assert((await batchesOf("plain")) < 5);
  }));
