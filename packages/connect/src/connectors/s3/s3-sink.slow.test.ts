/** Records in objects: each is there once, whatever the store and the worker go through. */
import assert from "node:assert/strict";
import { afterEach, beforeEach, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { type ObjectStore, ObjectStoreError } from "@samsa/env";
import { toRawJsonNumber } from "@samsa/values";
import { type RunningNode, startNode } from "samsa";
import { openTestWorker, type TestWorker, waitUntil } from "../../testing/open-worker.ts";

let node: RunningNode;
// A worker would also run the connectors of earlier tests.
beforeEach(async () => {
  node = await startNode();
});
afterEach(() => node.stop());

class MemoryStore implements ObjectStore {
  readonly location = "memory";
  readonly objects = new Map<string, Buffer>();
  readonly #markers = new Set<string>();
  /** Called before and after each write; it may throw. */
  disturb: (when: "before" | "after") => void = () => {};

  async put(key: string, content: { sizeInBytes: number; read(target: Buffer, position: number): Promise<void> }) {
    if (key.includes("/_topic-ids/")) return void this.#markers.add(key);
    this.disturb("before");
    const bytes = Buffer.alloc(content.sizeInBytes);
    await content.read(bytes, 0);
    this.objects.set(key, bytes);
    this.disturb("after");
  }
  putNew = () => Promise.reject(new Error("nobody calls it"));
  get = async (key: string) => this.objects.get(key) ?? Promise.reject(new ObjectStoreError("missing", key));
  delete = async () => {};
  async *list(prefix: string) {
    for (const key of [...this.#markers, ...this.objects.keys()])
      if (key.startsWith(prefix)) yield { key, sizeInBytes: this.objects.get(key)?.length ?? 0 };
  }

  get lines(): string[] {
    return [...this.objects.entries()].flatMap(([key, bytes]) =>
      (key.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString().split("\n").slice(0, -1),
    );
  }
}

async function opened(store: ObjectStore): Promise<TestWorker> {
  return openTestWorker(node.bootstrapServers, { access: { openObjectStore: async () => store } });
}

async function write({ kafka }: TestWorker, topic: string, values: readonly unknown[], partitions = 1): Promise<void> {
  await kafka.admin().topics.create([{ name: topic, partitions }]);
  const producer = kafka.producer();
  for (const [index, value] of values.entries())
    producer.send(topic, { key: "k", value: JSON.stringify(value), partition: index % partitions });
  await producer.close();
}

const defaults = { "connector.class": "s3", url: "s3://archive/shop" };
const config = { ...defaults, "format.output.fields": "value", "behavior.on.null.values": "ignore" };

test("a new S3 sink keeps keys and deletions", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  await write(worker, "balances", [{ cents: 5 }], 1);
  await using producer = worker.kafka.producer();
  await producer.send("balances", { key: "k", value: null });
  await worker.worker.configure("balances", { ...defaults, topics: "balances", "flush.size": "2" });
  await waitUntil(worker.kafka, () => store.objects.size === 1);
  assert.deepEqual([...store.objects.values()].map(String), [
    '{"key":"k","value":{"cents":5}}\n{"key":"k","value":null}\n',
  ]);
});

test("S3 object names contain the topic, the partition and the first offset", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  const rows = Array.from({ length: 7 }, (_, id) => ({ id }));
  await write(worker, "orders", rows, 2);
  await worker.worker.configure("archive", {
    ...config,
    topics: "orders",
    "flush.size": "2",
    "s3.compression.type": "gzip",
  });
  await waitUntil(worker.kafka, () => store.objects.size === 3);
  assert.deepEqual([...store.objects.keys()].toSorted(), [
    "shop/topics/orders/partition=0/orders+0+0000000000.json.gz",
    "shop/topics/orders/partition=0/orders+0+0000000002.json.gz",
    "shop/topics/orders/partition=1/orders+1+0000000000.json.gz",
  ]);
  const offsetsOf = async () => {
    const found = await worker.kafka.admin().groups.offsets("connect-archive");
    return found.flatMap((each) => (each.error === undefined ? [each.offset] : [])).toSorted();
  };
  // Partition 1 has three records, of which the last is not stored.
  while ((await offsetsOf()).join() !== "2,4");
});

test("the S3 sink writes objects if its user may neither list nor read them", async () => {
  const store = new MemoryStore();
  let refusals = 0;
  const refuse = (): never => {
    refusals++;
    throw new ObjectStoreError("refused", "AccessDenied");
  };
  const list = store.list.bind(store);
  // The validation of the settings lists the top folder.
  store.list = (prefix) => (prefix === "shop/topics/" ? list(prefix) : refuse());
  store.get = async () => refuse();
  await using worker = await opened(store);
  await write(worker, "orders", [0, 1, 2, 3, 4]);
  await worker.worker.configure("archive", { ...config, topics: "orders", "flush.size": "1" });
  const status = () => worker.worker.storage.statuses.tasks("archive").get(0);
  await waitUntil(worker.kafka, () => store.objects.size === 5 || status()?.state === "RESTARTING");
  assert.deepEqual([store.lines.length, refusals], [5, 2]);
  await waitUntil(worker.kafka, () => /may not list/.test(status()?.trace ?? ""));
});

test("the S3 sink rotates objects by record time and by wall clock; a CSV object has the columns of all rows", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  await write(worker, "visits", []);
  const producer = worker.kafka.producer();
  for (const [timestamp, value] of [
    [1000, { page: "=a", ms: toRawJsonNumber("9007199254740993") }],
    [1500, { page: "b", by: "mia" }],
    [2000, { page: "c" }],
    [2001, { page: null }],
  ] as const)
    await producer.send("visits", { value: JSON.stringify(value), timestamp });
  await producer.close();
  const rotation = { "rotate.interval.ms": "1000", "rotate.schedule.interval.ms": "0" };
  await worker.worker.configure("visits", { ...config, topics: "visits", "format.class": "CsvFormat", ...rotation });
  await waitUntil(worker.kafka, () => store.lines.length >= 6);
  assert.deepEqual(store.lines, ["page,ms,by", "'=a,9007199254740993,", "b,,mia", "page", "c", '""']);
});

test("the S3 sink writes each record exactly once despite failed writes, lost responses and a worker restart", async () => {
  const store = new MemoryStore();
  let writes = 0;
  store.disturb = (when) => {
    // The second object is there, but its response is lost; the fifth is not there.
    if ([4, 11].includes(++writes)) throw new ObjectStoreError("unavailable", `the store is away ${when} a write`);
  };
  const values = Array.from({ length: 500 }, (_, id) => ({ id }));
  const settings = { ...config, topics: "events", "flush.size": "20" };
  {
    await using first = await opened(store);
    await write(first, "events", values);
    await first.worker.configure("events", settings);
    await waitUntil(first.kafka, () => store.objects.size >= 3);
  }
  await using second = await opened(store);
  await waitUntil(second.kafka, () => store.objects.size >= 25);
  assert.deepEqual(
    store.lines.map((line) => JSON.parse(line)).toSorted((a, b) => a.id - b.id),
    values,
  );
});

test("the S3 sink writes no duplicate if a bad record follows the last record of a full object", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  await write(worker, "mixed", [{ id: 0 }, { id: 1 }, { id: 2 }, { id: 3 }, "bad", { id: 4 }, { id: 5 }]);
  await worker.worker.configure("mixed", {
    ...{ ...config, topics: "mixed", "flush.size": "4", "format.class": "CsvFormat", "errors.tolerance": "all" },
    ...{ "consumer.override.max.poll.records": "3", "rotate.schedule.interval.ms": "500" },
  });
  await waitUntil(worker.kafka, () => store.lines.includes("5"));
  assert.deepEqual(
    store.lines.filter((line) => line !== "id"),
    ["0", "1", "2", "3", "4", "5"],
  );
});

test("a value that is nested too deeply is a bad record of the S3 sink", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  await write(worker, "deep", [JSON.parse("[".repeat(150) + "]".repeat(150)), { id: 1 }]);
  await worker.worker.configure("deep", { ...config, topics: "deep", "flush.size": "1", "errors.tolerance": "all" });
  await waitUntil(worker.kafka, () => store.lines.length > 0);
  assert.deepEqual(store.lines, ['{"id":1}']);
});

test("after an outage, the S3 sink writes its pending object without waiting for further records", async () => {
  const store = new MemoryStore();
  let isAway = true;
  store.disturb = () => {
    if (isAway) throw new ObjectStoreError("unavailable", "the store is away");
  };
  await using worker = await opened(store);
  await write(worker, "quiet", [{ id: 1 }]);
  await worker.worker.configure("quiet", { ...config, topics: "quiet", "rotate.schedule.interval.ms": "0" });
  await worker.reaches("quiet", "RESTARTING", 0);
  isAway = false;
  await worker.reaches("quiet", "RUNNING", 0);
  assert.deepEqual(store.lines, ['{"id":1}']);
});

test("topics that a transform routes to one name share an S3 folder without overwriting each other's objects", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  for (const topic of ["eu.sales", "us.sales"]) await write(worker, topic, [{ topic }]);
  await worker.worker.configure("sales", {
    ...{ ...config, topics: "eu.sales,us.sales", "flush.size": "1", transforms: "t" },
    ...{ "transforms.t.type": "RegexRouter", "transforms.t.regex": "..\\.(.*)", "transforms.t.replacement": "$1" },
  });
  await waitUntil(worker.kafka, () => store.objects.size === 2);
  assert.deepEqual([...store.objects.keys()].toSorted(), [
    "shop/topics/sales/partition=0/eu.sales+0+0000000000.json",
    "shop/topics/sales/partition=0/us.sales+0+0000000000.json",
  ]);
});

test("S3 objects of a recreated topic do not overwrite earlier objects", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  let writes = 0;
  store.disturb = (when) => {
    if (when === "after") writes++;
  };
  for (const life of [1, 2, 3]) {
    await write(worker, "again", [{ life }]);
    if (life === 1) await worker.worker.configure("again", { ...config, topics: "again", "flush.size": "1" });
    else await worker.worker.setTarget("again", "STARTED");
    await waitUntil(worker.kafka, () => writes >= life);
    await worker.worker.setTarget("again", "PAUSED");
    await worker.reaches("again", "PAUSED", 0);
    await worker.kafka.admin().topics.delete(["again"]);
  }
  assert.deepEqual(store.lines, ['{"life":1}', '{"life":2}', '{"life":3}']);
});

test("the S3 sink commits no offset for a recreated topic when it stores an object with records of the deleted topic", async () => {
  const store = new MemoryStore();
  let attempts = 0;
  store.disturb = () => {
    attempts++;
    throw new ObjectStoreError("unavailable", "the store is away");
  };
  await using worker = await opened(store);
  const rows = [1, 2, 3, 4, 5].map((id) => ({ id }));
  await write(worker, "late", rows.slice(0, 2));
  await worker.worker.configure("late", { ...config, topics: "late", "rotate.schedule.interval.ms": "0" });
  await waitUntil(worker.kafka, () => attempts > 0);
  await worker.kafka.admin().topics.delete(["late"]);
  await write(worker, "late", []);
  store.disturb = () => {};
  await waitUntil(worker.kafka, () => store.lines.length === 2);
  await worker.worker.setTarget("late", "PAUSED");
  await worker.reaches("late", "PAUSED", 0);
  await write(worker, "late", rows.slice(2));
  await worker.worker.setTarget("late", "STARTED");
  await waitUntil(worker.kafka, () => store.lines.includes('{"id":5}'));
  assert.deepEqual(
    store.lines.map((line) => JSON.parse(line)),
    rows,
  );
});

for (const isAway of [false, true])
  test(`the S3 sink ${isAway ? "reports" : "stores"} the waiting records of a deleted topic when it loses their partition, if the store is ${isAway ? "away" : "up"}`, async () => {
    const store = new MemoryStore();
    await using worker = await opened(store);
    await write(worker, "gone", [0, 1, 2, 3, 4, 5], 2);
    await worker.worker.configure("gone", { ...config, topics: "gone", "flush.size": "2" });
    const admin = worker.kafka.admin();
    const isCommitted = async () =>
      (await admin.groups.offsets("connect-gone")).every((each) => each.error === undefined && each.offset === 2);
    await waitUntil(worker.kafka, () => store.lines.length === 4);
    while (!(await isCommitted()));
    store.disturb = () => {
      if (isAway) throw new ObjectStoreError("unavailable", "the store is away");
    };
    await admin.topics.delete(["gone"]);
    await write(worker, "gone", []);
    const status = () => worker.worker.storage.statuses.tasks("gone").get(0)?.trace ?? "";
    await waitUntil(worker.kafka, () => (isAway ? /gone was deleted/.test(status()) : /5/.test(store.lines.join())));
    await worker.worker.setTarget("gone", "PAUSED");
    await worker.reaches("gone", "PAUSED", 0);
    if (!isAway) assert.equal(store.lines.toSorted().join(), '"0","1","2","3","4","5"');
  });

test("the S3 sink stores each record once if a broker other than its coordinator does not know the topic", async (t) => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  await write(worker, "young", [0, 1, 2]);
  const { topics } = worker.kafka.admin();
  const { describe } = topics;
  t.mock.method(Object.getPrototypeOf(topics), "describe", (names: string[]) =>
    describe.call(
      topics,
      names.map((name) => (name === "young" ? "unknown" : name)),
    ),
  );
  await worker.worker.configure("young", { ...config, topics: "young", "flush.size": "2" });
  await waitUntil(worker.kafka, () => store.lines.length === 2);
  await worker.worker.configure("young", {
    ...config,
    topics: "young",
    "flush.size": "1",
    "s3.compression.type": "gzip",
  });
  await waitUntil(worker.kafka, () => [...store.objects.keys()].some((key) => key.endsWith("2.json.gz")));
  assert.equal(store.lines.join(), '"0","1","2"');
});

test("S3 settings with .. as a path segment are rejected", async () => {
  await using worker = await opened(new MemoryStore());
  for (const setting of ["topics.dir", "directory.delim", "file.delim", "url"]) {
    const wrong = { ...config, topics: "orders", [setting]: setting === "url" ? "s3://a/../b" : "/../" };
    await assert.rejects(worker.worker.configure("outside", wrong), /cannot have \.\. as a folder/);
  }
});

test("an S3 object that a former task still writes keeps its records, name and format under new settings", async () => {
  const store = new MemoryStore();
  const put = store.put.bind(store);
  let lateWrite: (() => Promise<void>) | undefined;
  store.put = async (key, content) => {
    if (lateWrite !== undefined || key.includes("/_topic-ids/")) return put(key, content);
    lateWrite = () => put(key, content);
    throw new ObjectStoreError("unavailable", "the request has timed out");
  };
  await using worker = await opened(store);
  await write(worker, "slow", [0, 1]);
  await worker.worker.configure("slow", { ...config, topics: "slow", "rotate.schedule.interval.ms": "0" });
  await waitUntil(worker.kafka, () => lateWrite !== undefined);
  await worker.worker.setTarget("slow", "PAUSED");
  await worker.reaches("slow", "PAUSED", 0);
  await write(worker, "slow", [2, 3]);
  const changed = { "flush.size": "1", "s3.compression.type": "gzip", "file.delim": "-" };
  await worker.worker.configure("slow", { ...config, topics: "slow", ...changed });
  await worker.worker.setTarget("slow", "STARTED");
  await waitUntil(worker.kafka, () => store.lines.length === 4);
  await lateWrite?.();
  assert.equal(store.lines.length, 4);
  assert.match([...store.objects.keys()].join(), /slow\+0\+0+\.json,.*slow-0-0+2\.json\.gz/);
});

for (const [condition, failure, logStart, changed, expected] of [
  ["is stored and whose first record is deleted", "after", 1, {}, "0123"],
  ["is not stored and whose first record is deleted", "before", 1, {}, "123"],
  ["has lost its first record and exceeds a new flush.size", "after", 1, { "flush.size": "1" }, "0123"],
  ["is stored without the new compression", "after", 0, { "s3.compression.type": "gzip" }, "0123"],
  ["is not stored and gets a new compression", "before", 0, { "s3.compression.type": "gzip" }, "0123"],
] as const) {
  test(`a repeated S3 object that ${condition} neither doubles nor removes records`, async () => {
    const store = new MemoryStore();
    await using worker = await opened(store);
    let hasFailed = false;
    store.disturb = (when) => {
      hasFailed ||= when === failure;
      if (when === failure) throw new ObjectStoreError("unavailable", "the request has timed out");
    };
    await write(worker, "twice", [0, 1, 2]);
    const settings = { ...config, topics: "twice", "rotate.schedule.interval.ms": "0" };
    await worker.worker.configure("twice", settings);
    await waitUntil(worker.kafka, () => hasFailed);
    await worker.worker.setTarget("twice", "PAUSED");
    await worker.reaches("twice", "PAUSED", 0);
    store.disturb = () => {};
    await worker.kafka.admin().records.delete([{ topic: "twice", partition: 0, offset: logStart }]);
    await write(worker, "twice", [3]);
    await worker.worker.configure("twice", { ...settings, ...changed });
    await worker.worker.setTarget("twice", "STARTED");
    await waitUntil(worker.kafka, () => /3/.test(store.lines.join()));
    assert.equal(store.lines.join("").replaceAll('"', ""), expected);
  });
}

test("an S3 object that awaits its repetition does not stand for the records of a recreated topic", async () => {
  const store = new MemoryStore();
  await using worker = await opened(store);
  store.disturb = (when) => {
    if (when === "after") throw new ObjectStoreError("unavailable", "the request has timed out");
  };
  await write(worker, "anew", [0, 1]);
  await worker.worker.configure("anew", { ...config, topics: "anew", "rotate.schedule.interval.ms": "0" });
  await waitUntil(worker.kafka, () => store.lines.length === 2);
  await worker.worker.setTarget("anew", "PAUSED");
  await worker.reaches("anew", "PAUSED", 0);
  store.disturb = () => {};
  const { records, topics } = worker.kafka.admin();
  await records.delete([{ topic: "anew", partition: 0, offset: 2 }]);
  await worker.worker.setTarget("anew", "STARTED");
  const status = () => JSON.stringify(worker.worker.storage.statuses.tasks("anew").get(0));
  await waitUntil(worker.kafka, () => /were deleted/.test(status()));
  await topics.delete(["anew"]);
  await write(worker, "anew", [2, 3, 4]);
  await waitUntil(worker.kafka, () => /4/.test(store.lines.join()));
  assert.equal(store.lines.join("").replaceAll('"', ""), "01234");
});

test("an S3 write that ends after its partition has moved does not set the next owner's offset back", async () => {
  const store = new MemoryStore();
  const put = store.put.bind(store);
  const [writing, back] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let isFirst = true;
  store.put = async (key, content) => {
    if (isFirst && key.includes("partition=")) {
      isFirst = false;
      writing.resolve();
      await back.promise;
    }
    return put(key, content);
  };
  await using worker = await opened(store);
  const { kafka } = worker;
  const { groups, topics } = kafka.admin();
  await topics.create([{ name: "stays", partitions: 1 }]);
  await write(worker, "moves", [0, 1]);
  await worker.worker.configure("two", { ...config, topics: "moves,stays", "rotate.schedule.interval.ms": "0" });
  await writing.promise;
  // The first instance id in the alphabet gets the partition.
  await using next = kafka.consumer({ group: "connect-two", instanceId: "a", topics: "moves", autoCommit: false });
  void (async () => {
    for await (const _ of next);
  })();
  await waitUntil(kafka, () => next.assignment.length === 1);
  await next.commitOffsets([{ topic: "moves", partition: 0, offset: 5 }]);
  await kafka.producer().send("stays", { value: "2" });
  back.resolve();
  const offsetOf = async (name: string) =>
    (await groups.offsets("connect-two")).find(({ topic }) => topic === name)?.offset;
  await waitUntil(kafka, async () => (await offsetOf("stays")) === 1);
  assert.equal(await offsetOf("moves"), 5);
});

test("an S3 sink that loses and regains its partition while a batch waits for the store skips no record", async () => {
  const store = new MemoryStore();
  const put = store.put.bind(store);
  const [writing, back] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let isFirst = true;
  store.put = async (key, content) => {
    if (!isFirst || !key.includes("partition=")) return put(key, content);
    isFirst = false;
    writing.resolve();
    await back.promise;
    throw new ObjectStoreError("unavailable", "the request has timed out");
  };
  await using worker = await opened(store);
  const { kafka } = worker;
  const { groups } = kafka.admin();
  await write(worker, "lost", [0, 1]);
  await worker.worker.configure("lost", { ...config, topics: "lost", "rotate.schedule.interval.ms": "0" });
  await writing.promise;
  await write(worker, "lost", [2, 3]);
  const memberOf = async () => {
    const [group] = await groups.describe(["connect-lost"]);
    return group?.state === "Stable" ? group.members[0]?.memberId : undefined;
  };
  const memberId = (await memberOf()) ?? "";
  await groups.removeMembers("connect-lost", [{ memberId }]);
  await waitUntil(kafka, async () => ((await memberOf()) ?? memberId) !== memberId);
  back.resolve();
  await waitUntil(kafka, async () => (await groups.offsets("connect-lost"))[0]?.offset === 4);
  assert.equal(store.lines.length, 4);
});
