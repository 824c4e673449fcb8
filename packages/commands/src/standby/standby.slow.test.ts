/** `samsa standby` between two simulated clusters. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulatedHostName } from "@samsa/broker/simulated";
import type { Admin, Kafka } from "@samsa/client";
import { requireAllSucceeded } from "../backup/backup-client.ts";
import { callCommand } from "../testing/call-command.ts";
import { commit, type Pair, read, withPair } from "../testing/standby-pair.ts";

async function offsetsOf(kafka: Kafka, group: string): Promise<number[]> {
  return (await kafka.admin({ brokerTimeoutMs: 500 }).groups.offsets(group)).map(({ offset }) => offset);
}

async function rangeOf(kafka: Kafka, topic: string): Promise<unknown[]> {
  const find = async (at: "earliest" | "latest") =>
    (await kafka.admin().records.offsets([{ topic, partition: 0 }], at))[0]?.offset;
  return [await find("earliest"), await find("latest")];
}

async function metricsOf({ standby }: Pair): Promise<{ completeMs: number; stopped: number }> {
  const process = { idleShare: 1, cpuSeconds: 0, residentBytes: 0, openFiles: 0 };
  let page = "";
  for await (const piece of standby.nodeOf(1).metrics(process) ?? []) page += piece;
  const read = (name: string) => Number(new RegExp(`^samsa_standby_${name} (.+)$`, "m").exec(page)?.[1]);
  return { completeMs: Math.round(read("complete_timestamp_seconds") * 1000), stopped: read("stopped_topics") };
}

async function settingOf(admin: Admin, name: string, key: string): Promise<unknown> {
  return (await admin.configs.describe([{ type: "topic", name }], { keys: [key] }))[0]?.configs?.[0]?.value;
}

test("two followers copy transactions through kills of leaders on both sides, and a planned promotion loses nothing", () =>
  withPair(3, async (pair) => {
    const { from, to, source, standby } = pair;
    await pair.create("orders", { "min.insync.replicas": "2" }, 3);
    const stops = [pair.follow(), pair.follow()];
    const producer = from.producer({ transactionalId: "shop" });
    for (let step = 0; step < 24; step++) {
      const cluster = step % 8 < 4 ? source : standby;
      if (step % 4 === 1) cluster.kill(cluster.ids[Math.floor(step / 8)] ?? 0);
      if (step % 4 === 3) await cluster.start();
      if (step % 4 === 3) await pair.until(() => cluster.isWhole, true);
      const aborted = new Error("aborted");
      await producer
        .transaction(async (transaction) => {
          for (const partition of [0, 1, 2]) await transaction.send("orders", { value: String(step), partition });
          if (step % 5 === 0) throw aborted;
        })
        .catch((error) => assert.equal(error, aborted));
      await standby.pause(700);
    }
    await commit(from, "billing", "orders", 7);
    await pair.equal("orders");
    await pair.until(() => offsetsOf(to, "billing"), [7]);
    await standby.findings("min-insync-replicas-1", "standby-following");
    await pair.write("orders", ["last"]);
    assert.match(await pair.promote(), /Promoted: orders.\nNothing is lost/);
    assert.deepEqual(await read(to, "orders"), await read(from, "orders"));
    // Both clusters count producer ids from 0.
    const copied = (await read(to, "orders")).length;
    for (let count = 0; count < 4; count++) await pair.write("orders", ["new"], to);
    await commit(to, "billing", "orders", 9);
    await pair.write("orders", ["late"]);
    await pair.printed(/All topics are promoted/);
    assert.equal((await read(to, "orders")).length, copied + 4);
    assert.deepEqual(await offsetsOf(to, "billing"), [9]);
    assert.match(await pair.promote(), /already promoted/);
    await standby.findings("standby-source-written", "min-insync-replicas-1");
    for (const stop of stops) await stop();
  }));

test("a standby topic refuses records and markers, and follows partitions, settings, quotas and share groups", () =>
  withPair(1, async (pair) => {
    const [from, to] = [pair.from.admin(), pair.to.admin()];
    await pair.create("orders", { "segment.ms": "600000" });
    await pair.create("other");
    await pair.write("orders", ["a", "b"]);
    await from.quotas.alter([{ entity: { user: "ann" }, set: { producer_byte_rate: 5000 } }]);
    await from.shareGroups.alterOffsets("workers", [{ topic: "orders", partition: 0, offset: 1 }]);
    await from.configs.alter([{ type: "group", name: "workers", set: { "share.auto.offset.reset": "earliest" } }]);
    const stop = pair.follow("--topics", "ord.*");
    await pair.equal("orders");
    const producer = pair.to.producer({ transactionalId: "early", deliveryTimeoutMs: 3000 });
    await assert.rejects(producer.transaction((transaction) => transaction.send("orders", { value: "x" })));
    const marker = { topic: "orders", partition: 0, producerEpoch: 0, coordinatorEpoch: 0 };
    await to.transactions.abort({ ...marker, producerId: 5 });
    await assert.rejects(to.transactions.abort({ ...marker, producerId: 2 ** 52 }, { timeoutMs: 1000 }));
    assert.deepEqual(await rangeOf(pair.to, "orders"), [0, 2]);
    await pair.until(async () => (await to.shareGroups.offsets("workers"))[0]?.startOffset, 1);
    await pair.until(async () => (await to.quotas.describe()).length, 1);
    await pair.until(() => to.configs.list("group"), ["workers"]);
    await from.topics.addPartitions([{ name: "orders", partitions: 2 }]);
    await from.configs.alter([
      { type: "topic", name: "orders", set: { "retention.ms": "-1" }, remove: ["segment.ms"] },
    ]);
    await from.quotas.alter([{ entity: { user: "ann" }, remove: ["producer_byte_rate"] }]);
    await pair.until(() => settingOf(to, "orders", "retention.ms"), "-1");
    assert.equal(await settingOf(to, "orders", "segment.ms"), "604800000");
    await pair.until(() => to.quotas.describe(), []);
    assert.equal((await to.topics.describe(["orders"]))[0]?.partitions?.length, 2);
    assert.deepEqual(await pair.states(), ["orders following"]);
    await stop();
  }));

test("the copy of a strict topic follows its settings, and its partitions once it is no longer strict", () =>
  withPair(1, async (pair) => {
    const [from, to] = [pair.from.admin(), pair.to.admin()];
    const on = { "samsa.key.index": "on" };
    for (const name of ["accounts", "chats"]) await pair.create(name, { "samsa.key.index": "strict" }, 2);
    const stop = pair.follow();
    await pair.until(() => settingOf(to, "chats", "samsa.key.index"), "strict");
    requireAllSucceeded(await to.configs.alter([{ type: "topic", name: "chats", set: on }]));
    await from.configs.alter([
      { type: "topic", name: "accounts", set: on },
      { type: "topic", name: "chats", set: { "retention.ms": "-1" } },
    ]);
    requireAllSucceeded(await from.topics.addPartitions([{ name: "accounts", partitions: 3 }]));
    await pair.from.topic("accounts").send([0, 1, 2].map((partition) => ({ key: "ann", value: "a", partition })));
    await pair.equal("accounts");
    await pair.until(() => settingOf(to, "chats", "retention.ms"), "-1");
    await stop();
  }));

test("the start offset follows in idle and emptied partitions, and offsets that were never copied are named", () =>
  withPair(1, async (pair) => {
    const remove = (offset: number) => pair.from.admin().records.delete([{ topic: "orders", partition: 0, offset }]);
    await pair.create("orders");
    await pair.write("orders", ["a", "b", "c"]);
    let stop = pair.follow();
    await pair.equal("orders");
    await remove(2);
    await pair.until(() => rangeOf(pair.to, "orders"), [2, 3]);
    await stop();
    await pair.write("orders", ["d", "e"]);
    await remove(5);
    stop = pair.follow();
    await pair.printed(/orders-0: the source deleted offsets 3 to 4 before they were copied/);
    pair.standby.kill(1);
    await pair.standby.start();
    await pair.until(() => rangeOf(pair.to, "orders"), [5, 5]);
    await pair.write("orders", ["f"]);
    await pair.until(() => read(pair.to, "orders"), ["0@5=f"]);
    await stop();
  }));

for (const isAway of [false, true])
  test(`a source that lost records and regrew stops only that topic, if the follower ${isAway ? "was stopped" : "runs"}`, () =>
    withPair(1, async (pair) => {
      const { source, standby } = pair;
      const { simulation } = standby;
      for (const name of ["deleted", "healthy", "orders", "recreated"]) await pair.create(name);
      await pair.write("orders", ["a", "b"]);
      let stop = pair.follow();
      await pair.equal("orders");
      if (isAway) await stop();
      // The follower must not see the short log.
      else simulation.network.partition("client", simulatedHostName(1));
      await standby.pause(3000);
      source.kill(11);
      const { files } = simulation.restart(simulatedHostName(11));
      files.openNow("/data/orders-0/00000000000000000000.log", "write").truncateNow(0);
      files.removeNow("/data/.samsa_journal_0");
      simulation.crash(simulatedHostName(11), { unsynced: "kept" });
      await source.start();
      await pair.write("orders", ["x", "y", "z"]);
      await pair.from.admin().topics.delete(["deleted", "recreated"]);
      await pair.create("recreated");
      await pair.write("healthy", ["a"]);
      if (isAway) stop = pair.follow();
      else simulation.network.heal("client", simulatedHostName(1));
      await pair.until(
        () => pair.states(),
        ["deleted stopped", "healthy following", "orders stopped", "recreated stopped"],
      );
      await pair.equal("healthy");
      assert.deepEqual(await read(pair.to, "orders"), ["0@0=a", "0@1=b"]);
      assert.match(await pair.promote(), /Nothing is promoted.*orders-0 has diverged/s);
      assert.match((await standby.samsa("health")).output, /no longer follow their source: deleted, orders/);
      await pair.to.admin().topics.delete(["orders"]);
      await pair.equal("orders");
      await stop();
    }));

test("a topic keeps following a single node that loses power just after its records were copied", () =>
  withPair(1, async (pair) => {
    await pair.create("orders");
    const stop = pair.follow();
    await using unsynced = pair.from.producer({ acks: 1 });
    await unsynced.send("orders", { key: "old", value: "old", partition: 0 });
    await pair.equal("orders");
    pair.source.losePower(11, { unsynced: "lost" });
    await pair.source.start();
    await pair.write("orders", ["new", "newer"]);
    await pair.equal("orders");
    await stop();
  }));

test("a compacted topic stops if the source removed a tombstone while the follower was away, and others continue", () =>
  withPair(
    1,
    async (pair) => {
      const configs = { "cleanup.policy": "compact", "delete.retention.ms": "10000", "segment.ms": "1000" };
      for (const name of ["kept", "users"]) {
        await pair.create(name, { ...configs, "min.cleanable.dirty.ratio": "0" });
        await pair.write(name, ["ann"]);
      }
      let stop = pair.follow();
      await pair.until(() => pair.states(), ["kept following", "users following"]);
      await stop();
      await pair.from.producer().send("users", { key: "ann", value: null });
      for (let step = 0; step < 15; step++) {
        await pair.standby.pause(3000);
        await pair.write("users", ["bob"]);
      }
      await pair.write("kept", ["bob"]);
      stop = pair.follow();
      await pair.printed(/users-0 may have missed deletions.*Deleting the copy starts it again/);
      await pair.equal("kept");
      await pair.to.admin().topics.delete(["users"]);
      await pair.until(() => pair.states(), ["kept following", "users following"]);
      await stop();
    },
    { "log.cleaner.backoff.ms": "1000" },
  ));

test("an offline partition holds back group offsets but no other records, and a group with members in the standby holds back nothing", () =>
  withPair(3, async (pair) => {
    const { from, to, source } = pair;
    await pair.create("input");
    await from.admin().topics.create([{ name: "output", assignments: [[13]] }]);
    await pair.write("input", ["a"]);
    await commit(from, "job", "input", 0);
    const stop = pair.follow();
    await pair.until(() => offsetsOf(to, "job"), [0]);
    source.kill(13);
    await pair.write("input", ["b"]);
    await commit(from, "job", "input", 2);
    await pair.equal("input");
    await pair.printed(/output-0 has no leader in the source/);
    assert.deepEqual(await offsetsOf(to, "job"), [0]);
    const reader = to.consumer({ topics: "input", group: "reader", from: "earliest" });
    await reader[Symbol.asyncIterator]().next();
    await commit(from, "reader", "input", 2);
    await source.start();
    await pair.until(() => offsetsOf(to, "job"), [2]);
    await pair.printed(/members in the standby: reader/);
    assert.match(await pair.promote(), /Nothing is promoted. Stop the groups that have members in the standby: reader/);
    await stop();
  }));

test("a forced promotion states its time, aborts open transactions, and pauses connectors and retention", () =>
  withPair(1, async (pair) => {
    const { from, to, standby } = pair;
    await pair.create("orders");
    await pair.create("connect-configs", { "cleanup.policy": "compact" });
    await from
      .producer()
      .send("connect-configs", { key: "connector-sink", value: '{"properties":{"connector.class":"x"}}' });
    await pair.write("orders", ["a"]);
    const stop = pair.follow();
    const open = from.producer({ transactionalId: "shop" }).transaction(async (transaction) => {
      await transaction.send("orders", { value: "open" });
      await new Promise(() => {});
    });
    open.catch(() => {});
    await pair.until(() => rangeOf(to, "orders"), [0, 2]);
    await pair.until(() => pair.states(), ["connect-configs following", "orders following"]);
    const lostMs = to.cluster.world.clock.nowMs();
    pair.source.kill(11);
    await pair.until(async () => (await standby.samsa("health", "--json")).output.includes("standby-behind"), true);
    const result = JSON.parse((await standby.samsa("standby", "promote", "--force", "--json")).output);
    assert(result.completeTimestamp <= lostMs && result.completeTimestamp > lostMs - 3000, JSON.stringify(result));
    assert.deepEqual(
      [result.abortedTransactions, result.pausedConnectors, result.pausedRetention],
      [["orders-0"], ["sink"], ["orders"]],
    );
    await pair.write("orders", ["b"], to);
    assert.deepEqual(await read(to, "orders"), ["0@0=a", "0@3=b"]);
    assert.match((await read(to, "connect-configs")).join(), /PAUSED/);
    await stop();
  }));

test("an emptied source follows its promoted standby, although producer ids of both clusters meet in the copy", () =>
  withPair(1, async (pair) => {
    const { from, to, source, standby } = pair;
    const transact = async (kafka: Kafka, value: string, isAborted = false): Promise<void> => {
      const producer = kafka.producer({ transactionalId: "shop" });
      const sending = producer.transaction(async (transaction) => {
        await transaction.send("orders", { value });
        if (isAborted) throw new Error("aborted");
      });
      await (isAborted ? assert.rejects(sending, /aborted/) : sending);
      await producer.close();
    };
    await pair.create("orders");
    await transact(from, "a");
    // The coordinator's epoch is then higher than in the standby.
    source.kill(11);
    await source.start();
    for (const value of ["b", "c", "d"]) await transact(from, value, value === "c");
    assert.match(await pair.promote(), /Nothing is lost/);
    for (const value of ["e", "f"]) await transact(to, value, value === "e");
    await from.admin().topics.delete(["orders"]);
    const back = { brokers: source.bootstrapServers.join(), world: from.cluster.world };
    const { code, stderr } = await callCommand(back, ["standby", "promote", "--from", standby.bootstrapServers.join()]);
    assert.equal(code, 0, stderr);
    await transact(from, "g");
    assert.deepEqual(await read(from, "orders"), ["0@0=a", "0@10=f", "0@12=g", "0@2=b", "0@6=d"]);
  }));

test("the metrics have the time of the last complete round and the stopped topics, and end with the promotion", () =>
  withPair(1, async (pair) => {
    const { clock } = pair.to.cluster.world;
    for (const name of ["drafts", "orders"]) await pair.create(name);
    const stop = pair.follow();
    await pair.until(() => pair.states(), ["drafts following", "orders following"]);
    assert.equal((await metricsOf(pair)).stopped, 0);
    await pair.from.admin().topics.delete(["drafts"]);
    await pair.standby.pause(30_000);
    await stop();
    const stoppedMs = clock.nowMs();
    await pair.standby.pause(30_000);
    const { completeMs, stopped } = await metricsOf(pair);
    assert(completeMs <= stoppedMs && completeMs > stoppedMs - 12_000, `${stoppedMs - completeMs} ms`);
    assert.equal(stopped, 1);
    await pair.standby.samsa("standby", "promote", "--force");
    assert.deepEqual(await metricsOf(pair), { completeMs: Number.NaN, stopped: Number.NaN });
  }));

test("a planned promotion refuses if --from is not the source of the copies, and creates no topics of that cluster", () =>
  withPair(1, async (pair) => {
    await pair.create("unrelated");
    const configs = { "samsa.standby.source": "other-cluster/topic-id" };
    requireAllSucceeded(await pair.to.admin().topics.create([{ name: "orders", configs }]));
    for (const selection of [[], ["--topics", "orders"]])
      assert.match(
        await pair.promote(...selection),
        /Nothing is promoted.*not copies of the cluster at --from: orders/,
      );
    assert.deepEqual(await pair.states(), ["orders copying"]);
  }));

test("a planned promotion names the groups that move, and aborts an open transaction without its offsets", () =>
  withPair(1, async (pair) => {
    const { from, to } = pair;
    for (const name of ["input", "lonely", "output"]) await pair.create(name);
    await pair.write("input", ["a", "b"]);
    await commit(from, "job", "input", 1);
    const sent = Promise.withResolvers<void>();
    const open = from.producer({ transactionalId: "job" }).transaction(async (transaction) => {
      await transaction.send("output", { value: "open" });
      const group = { groupId: "job", memberId: "", instanceId: null, generation: -1 };
      await transaction.commitOffsets(group, [{ topic: "input", partition: 0, offset: 2 }]);
      sent.resolve();
      await new Promise(() => {});
    });
    open.catch(sent.reject);
    await sent.promise;
    assert.match(await pair.promote("--topics", "lonely"), /No group with offsets in these topics is visible/);
    assert.match(await pair.promote(), /continue at their offsets: job\.\n.*must not commit.*output-0/);
    await to.producer({ transactionalId: "job" }).transaction((again) => again.send("output", { value: "b" }));
    assert.deepEqual(await read(to, "output"), ["0@2=b"]);
    assert.deepEqual(await offsetsOf(to, "job"), [1]);
  }));

test("a marker of the cluster's own producer takes no offset in a topic that is being restored", () =>
  withPair(1, async ({ to }) => {
    const [admin, name, key] = [to.admin(), "orders", "samsa.restore.unfinished"];
    requireAllSucceeded(await admin.topics.create([{ name, configs: { [key]: "backup" } }]));
    await admin.transactions.abort({ topic: name, partition: 0, producerId: 5, producerEpoch: 0, coordinatorEpoch: 0 });
    requireAllSucceeded(await admin.configs.alter([{ type: "topic", name, remove: [key] }]));
    assert.deepEqual(await rangeOf(to, name), [0, 0]);
  }));
