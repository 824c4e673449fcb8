/** A program that sets no option skips and loses no record. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Kafka, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { follow, numbers, OneNode } from "./one-node.ts";

const scene = new OneNode({
  "share.coordinator.state.topic.num.partitions": "1",
  "connections.max.idle.ms": "600000",
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "allow.everyone.if.no.acl.found": "true",
});
const { sleep, until } = scene;
const forEver = { "retention.ms": "-1" };

before(() => scene.start());
after(() => scene.stop());

function connect(warnings: string[] = []): Kafka {
  return scene.connect({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
}

async function allowOnly(
  resourceType: "TOPIC" | "GROUP",
  resourceName: string,
  ...operations: readonly ("READ" | "WRITE" | "DESCRIBE_CONFIGS")[]
): Promise<void> {
  const acls = operations.map((operation) => ({ resourceType, resourceName, principal: "User:*", operation }));
  for (const { error } of await scene.kafka.admin().acls.create(acls)) assert.equal(error, undefined);
}

async function retentionOf(name: string): Promise<string | null | undefined> {
  const [found] = await scene.kafka.admin().configs.describe([{ type: "topic", name }], { keys: ["retention.ms"] });
  return found?.configs?.[0]?.value;
}

const deleteBefore = (topic: string, offset: number) =>
  scene.kafka.admin().records.delete([{ topic, partition: 0, offset }]);

test("a new group gets the existing records, and a consumer without a group only later ones", () =>
  scene.play(async () => {
    await using kafka = connect();
    await scene.createTopic("signups", 3);
    const signups = kafka.topic("signups");
    const grouped = follow(signups.consumer({ group: "welcome" }));
    const unnamed = follow(signups.consumer({ group: "other", from: { logins: "latest" } }));
    const alone = follow(signups.consumer());
    await until("the groups have read", () => grouped.read.length + unnamed.read.length === 6);
    await sleep(1000);
    await scene.write("signups", 3, 4);
    await until("the record arrives", () => alone.read.length > 0);
    assert.deepEqual(alone.read, ["3"]);
    const bounded = follow(signups.consumer({ until: "end" }));
    await bounded.over;
    assert.deepEqual(bounded.read, numbers(0, 4));
  }));

test("a consumer whose next record has expired gets the remaining ones and reports the gap, also with latest", () =>
  scene.play(async () => {
    const warnings: string[] = [];
    await using kafka = connect(warnings);
    await scene.createTopic("late", 5);
    await kafka.admin().groups.alterOffsets("billing", [{ topic: "late", partition: 0, offset: 1 }]);
    await deleteBefore("late", 2);
    const { read } = follow(kafka.topic("late").consumer({ group: "billing", from: "latest" }));
    await until("the records arrive", () => read.length === 3);
    assert.deepEqual(read, numbers(2, 5));
    assert.match(warnings.join(), /^Records were deleted before they were read/);
  }));

test("a new share group gets the existing committed records, unless the group has another start", () =>
  scene.play(async () => {
    await using kafka = connect();
    await scene.createTopic("pictures", 1);
    const aborting = kafka.producer({ transactionalId: "aborts" }).transaction(async (transaction) => {
      await transaction.send("pictures", { value: "aborted" });
      throw new Error("no");
    });
    await assert.rejects(aborting, /no/);
    await kafka.admin().configs.alter([{ type: "group", name: "live", set: { "share.auto.offset.reset": "latest" } }]);
    const all = follow(kafka.shareConsumer({ group: "resizing", topics: "pictures", value: text }));
    const live = follow(kafka.shareConsumer({ group: "live", topics: "pictures", value: text }));
    await sleep(10_000);
    await scene.write("pictures", 1, 2);
    await until("the records arrive", () => all.read.length >= 2 && live.read.length >= 1);
    assert.deepEqual([all.read, live.read], [["0", "1"], ["1"]]);
  }));

test("a share consumer that may not configure its group fails with the remedy", () =>
  scene.play(async () => {
    await using kafka = connect();
    await scene.createTopic("guarded", 1);
    await kafka.admin().configs.alter([{ type: "group", name: "set", set: { "share.auto.offset.reset": "earliest" } }]);
    await allowOnly("GROUP", "set", "READ");
    const options = { group: "set", topics: "guarded", value: text };
    const message = /--operation ALTER_CONFIGS --group set\n.*samsa configs alter group set share/;
    await assert.rejects(follow(kafka.shareConsumer(options)).over, { code: "GROUP_AUTHORIZATION_FAILED", message });
    const { read } = follow(kafka.shareConsumer({ ...options, configureGroup: false }));
    await until("the record arrives", () => read.length === 1);
  }));

test("a table that is there before the first record removes the cluster's retention", () =>
  scene.play(async () => {
    const warnings: string[] = [];
    await using kafka = connect(warnings);
    await scene.createTopic("empty", 0);
    for (const name of ["empty", "missing"]) {
      const early = await kafka.table(name);
      if (name === "missing") await scene.createTopic(name, 0);
      await early.reached(await kafka.topic(name).send({ key: "book", value: "900" }));
      assert.equal(await retentionOf(name), "-1");
      assert.equal((await kafka.table(name)).rows.size, 1);
    }
    assert.match(warnings.join(), /samsa configs alter topic empty cleanup\.policy=compact/);
  }));

test("a table refuses an empty topic whose retention is its own, or may not be changed", () =>
  scene.play(async () => {
    await using kafka = connect();
    const early = await kafka.table("hourly");
    await scene.createTopic("hourly", 0, { configs: { "retention.ms": "3600000" } });
    await sleep(3000);
    assert.throws(() => early.rows, /would lose rows/);
    await scene.createTopic("foreign", 0);
    await allowOnly("TOPIC", "foreign", "READ", "DESCRIBE_CONFIGS");
    await assert.rejects(kafka.table("foreign"), /would lose rows/);
  }));

test("a table refuses a topic with records that expire, and leaves its retention", () =>
  scene.play(async () => {
    await using kafka = connect();
    await scene.createTopic("prices", 0);
    await kafka.topic("prices").send({ key: "book", value: "900" });
    const message = /samsa configs alter topic prices cleanup\.policy=compact/;
    await assert.rejects(kafka.table("prices"), { message });
    assert.equal(await retentionOf("prices"), "604800000");
    assert.equal((await kafka.table("prices", { allowExpiry: true })).rows.size, 1);
    await kafka.admin().configs.alter([{ type: "topic", name: "prices", set: { "cleanup.policy": "compact" } }]);
    assert.equal((await kafka.table("prices")).rows.size, 1);
  }));

test("a fold refuses a topic that expires, is compacted or has lost records", () =>
  scene.play(async () => {
    await using kafka = connect();
    const count = (topic: string) => kafka.table(topic, { by: () => "all", initial: () => 0, evolve: (n) => n + 1 });
    await scene.createTopic("weekly", 2);
    await assert.rejects(count("weekly"), /alter topic weekly retention\.ms=-1/);
    await scene.createTopic("compacted", 0, { configs: { "cleanup.policy": "compact" } });
    await assert.rejects(count("compacted"), /is compacted/);
    await scene.createTopic("sales", 2, { configs: forEver });
    assert.equal((await count("sales")).rows.get("all"), 2);
    await deleteBefore("sales", 1);
    await assert.rejects(count("sales"), /the first ones were deleted/);
  }));

test("a table that may not read its topic's settings works until records are deleted", () =>
  scene.play(async () => {
    await using kafka = connect();
    for (const name of ["whole", "cut"]) await scene.createTopic(name, 0);
    for (const name of ["whole", "cut"]) await kafka.topic(name).send([..."ab"].map((key) => ({ key, value: "x" })));
    await deleteBefore("cut", 1);
    for (const name of ["whole", "cut"]) await allowOnly("TOPIC", name, "READ");
    assert.equal((await kafka.table("whole")).rows.size, 2);
    await assert.rejects(kafka.table("cut"), /DESCRIBE_CONFIGS/);
  }));

test("a record with a misspelt field is refused, and a consumed one can be sent on", () =>
  scene.play(async () => {
    await using kafka = connect();
    for (const name of ["spelling", "spelling-copies"]) await scene.createTopic(name, 0);
    const producer = kafka.producer();
    for (const [record, meant] of [
      [{ key: "a", vaule: "x" }, "value"],
      [{ Key: "a", value: "x" }, "key"],
      [{ value: "x", header: { a: "b" } }, "headers"],
    ] as const)
      await assert.rejects(async () => producer.send("spelling", record as never), {
        code: "BAD_VALUE",
        message: new RegExp(`did you mean ${meant}`),
      });
    await producer.send("spelling", { key: "a", value: "x" });
    for await (const record of kafka.consumer({ topics: "spelling", until: "end" }))
      for (const copy of [record, { ...record }]) await producer.send("spelling-copies", copy);
  }));

test("dead letters have no retention, unless their topic has its own", () =>
  scene.play(async () => {
    await using kafka = connect();
    await scene.createTopic("failing", 1);
    await scene.createTopic("letters-old", 0);
    await scene.createTopic("letters-chosen", 0, { configs: { "retention.ms": "5000000" } });
    const retentions: unknown[] = [];
    for (const deadLetterTopic of ["letters-new", "letters-old", "letters-chosen"]) {
      const consumer = kafka.topic("failing").consumer({ until: "end", onBadRecord: { deadLetterTopic } });
      await consumer.run(() => assert.fail("the bank is down"));
      retentions.push(await retentionOf(deadLetterTopic));
    }
    assert.deepEqual(retentions, ["-1", "-1", "5000000"]);
  }));

test("jobs have no retention, also in a queue of 0.12, and finished ones are deleted", () =>
  scene.play(async () => {
    await using kafka = connect();
    const admin = kafka.admin();
    await kafka.queue("mails").add("first");
    assert.equal(await retentionOf("mails"), "-1");
    await admin.configs.alter([{ type: "topic", name: "mails", remove: ["retention.ms", "retention.bytes"] }]);
    const done: unknown[] = [];
    void kafka.queue("mails").work(({ value }) => done.push(value));
    await until("the job has run", () => done.length === 1);
    assert.equal(await retentionOf("mails"), "-1");
    for (const offset of [1, 2]) {
      await sleep(20_000);
      assert.equal((await admin.records.offsets([{ topic: "mails", partition: 0 }], "earliest"))[0]?.offset, offset);
      await kafka.queue("mails").add("next");
    }
  }));

test("a queue warns if it may not remove its retention, and is not created without its group's settings", () =>
  scene.play(async () => {
    const warnings: string[] = [];
    await using kafka = connect(warnings);
    await kafka.queue("narrow").add("first");
    await kafka.admin().configs.alter([{ type: "topic", name: "narrow", remove: ["retention.ms"] }]);
    await allowOnly("TOPIC", "narrow", "WRITE", "DESCRIBE_CONFIGS");
    await kafka.queue("narrow").add("second");
    assert.match(warnings.join(), /Run: samsa configs alter topic narrow retention\.ms=-1/);
    await allowOnly("GROUP", "unset", "READ");
    await assert.rejects(kafka.queue("unset").add("job"), /needs share\.auto\.offset\.reset=earliest/);
  }));

test("creating a topic that exists rejects only if it has other settings", () =>
  scene.play(async () => {
    const { topics } = scene.kafka.admin();
    const topic = { name: "parcels", partitions: 2, configs: { "cleanup.policy": "compact, delete", ...forEver } };
    await topics.create([topic]);
    for (const same of [topic, { name: "parcels" }])
      assert.equal((await topics.create([same]))[0]?.error?.code, "TOPIC_ALREADY_EXISTS");
    await assert.rejects(topics.create([{ ...topic, partitions: 3 }]), /samsa topics alter parcels --partitions 3/);
    await assert.rejects(topics.create([{ ...topic, replicationFactor: 3 }]), /with 1 replicas, not 3/);
    const other = { name: "parcels", configs: { "retention.ms": "5" } };
    await assert.rejects(topics.create([other]), { code: "TOPIC_ALREADY_EXISTS", message: /with retention\.ms=-1/ });
  }));

test("a send to a forbidden topic fails at once, also if the client uses other topics", () =>
  scene.play(async () => {
    await using kafka = connect();
    const acl = { resourceType: "TOPIC", resourceName: "secret", principal: "User:bo", operation: "ALL" } as const;
    await kafka.admin().acls.create([acl]);
    await scene.createTopic("open", 0);
    await kafka.topic("open").send({ value: "x" });
    const startMs = scene.simulation.nowMs;
    await assert.rejects(async () => kafka.topic("secret").send({ value: "x" }), {
      code: "TOPIC_AUTHORIZATION_FAILED",
    });
    assert(scene.simulation.nowMs - startMs < 1000);
  }));
