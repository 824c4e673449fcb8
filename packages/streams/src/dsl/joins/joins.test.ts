/**
 * These tests cover the surprising cases of joins. Whole graphs of joins are compared with Kafka Streams in
 * testing/kafka-streams.test.ts.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { nullable, text } from "@samsa/client";
import { murmur2PartitionForKey } from "@samsa/client/internals";
import { type Logger, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { TimePlan } from "../../graph/time-plan.ts";
import {
  Builder,
  type BuilderOptions,
  test as drive,
  type KeyValueStore,
  type StoreHandle,
  type Stream,
  tumbling,
} from "../../index.ts";
import type { OutgoingRecord } from "../../records/topic-record.ts";
import { StreamTask } from "../../runtime/task.ts";
import { InMemoryStoreRows } from "../../stores/memory/memory-rows.ts";
import { TestClock } from "../../testing/test-clock.ts";

const texts = { key: text, value: text };
const pair = (one: string | null, other: string | null): string => `${one}+${other}`;

/** Gives `key value` of each result of the call. */
function driven(
  build: (builder: Builder) => Stream<string, string>,
  options: BuilderOptions = {},
): {
  readonly send: (topic: string, key: string | null, value: string | null, timestamp: number) => string[];
  readonly warnings: readonly string[];
} {
  const builder = new Builder(options);
  build(builder).to("out", { key: nullable(text), value: text } as typeof texts);
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (message) => void warnings.push(message) };
  const driver = drive(builder, { logger });
  const send = (topic: string, key: string | null, value: string | null, timestamp: number): string[] => {
    driver.topic(topic).send({ key, value, timestamp });
    return driver.read("out").map((record) => `${record.key} ${record.value}`);
  };
  return { send, warnings };
}

test("without watermarks, a record that a stream join has emitted as unmatched can still be joined with a late record", () => {
  const { send } = driven(
    (builder) => {
      const right = builder.stream("right", texts);
      return builder.stream("left", texts).leftJoin(right, pair, { withinMs: 10, graceMs: 5 });
    },
    { watermarks: false },
  );
  assert.deepEqual(send("left", "a", "1", 100), []);
  assert.deepEqual(send("left", "b", "2", 115), []);
  assert.deepEqual(send("left", "b", "3", 116), ["a 1+null"]);
  assert.deepEqual(send("right", "a", "late", 105), ["a 1+late"]);
});

test("a stream join emits a record without a key as unmatched at once, and drops a record without a value", () => {
  const { send, warnings } = driven((builder) => {
    const right = builder.stream("right", texts);
    return builder.stream("left", texts).leftJoin(right, pair, { withinMs: 10, graceMs: 0 });
  });
  assert.deepEqual(send("left", null, "1", 0), ["null 1+null"]);
  assert.deepEqual(send("left", "a", null, 0), []);
  assert.deepEqual(send("right", null, "2", 0), []);
  assert.deepEqual(
    warnings.map((each) => each.replace(/:\d+/, "")),
    [
      "leftJoin (joins.test.ts) skips a record: a record without a value cannot be joined",
      "leftJoin (joins.test.ts) skips a record: a record without a key cannot be joined",
    ],
  );
});

test("a self-join pairs a record with itself once, and with other records in both directions", () => {
  const { send } = driven((builder) => {
    const stream = builder.stream("in", texts);
    return stream.join(stream, pair, { withinMs: 10, graceMs: 0 });
  });
  assert.deepEqual(send("in", "a", "1", 0), ["a 1+1"]);
  assert.deepEqual(send("in", "a", "2", 1), ["a 2+1", "a 1+2", "a 2+2"]);
});

test("a self-join with a single store gives the same results as with two stores", () => {
  const drivenWith = (options: BuilderOptions) => {
    const builder = new Builder(options);
    const stream = builder.stream("in", texts);
    stream.join(stream, pair, { withinMs: 10, graceMs: 0 }).to("out", texts);
    const driver = drive(builder);
    for (const [value, timestamp] of [
      ["1", 5],
      ["2", 8],
      ["3", 1],
    ] as const)
      driver.topic("in").send({ key: "a", value, timestamp });
    return { results: driver.read("out"), stores: builder.topology.stores.size };
  };
  const once = drivenWith({ optimize: ["single-store-self-join"] });
  const twice = drivenWith({});
  assert.deepEqual([once.stores, twice.stores], [1, 2]);
  assert.equal(once.results.length, 9);
  const sorted = (results: typeof once.results) => results.map((record) => JSON.stringify(record)).sort();
  assert.deepEqual(sorted(once.results), sorted(twice.results));
});

test("a join window can have different beforeMs and afterMs", () => {
  const { send } = driven((builder) => {
    const paid = builder.stream("paid", texts);
    return builder.stream("ordered", texts).join(paid, pair, { withinMs: { beforeMs: 0, afterMs: 10 }, graceMs: 20 });
  });
  send("ordered", "a", "order", 100);
  assert.deepEqual(send("paid", "a", "early", 99), []);
  assert.deepEqual(send("paid", "a", "first", 100), ["a order+first"]);
  assert.deepEqual(send("paid", "a", "last", 110), ["a order+last"]);
  assert.deepEqual(send("paid", "a", "late", 111), []);
});

for (const kind of ["leftJoin", "outerJoin"] as const)
  for (const grace of [{}, { graceMs: 0 }])
    test(`${kind} with ${JSON.stringify(grace)} emits an unmatched record when its window closes, and no pair after that`, () => {
      const { send, warnings } = driven((builder) =>
        builder
          .stream("left", texts)
          [kind as "outerJoin"](builder.stream("right", texts), pair, { withinMs: 10, ...grace }),
      );
      assert.deepEqual(
        [send("left", "a", "1", 100), send("left", "b", "2", 101), send("left", "c", "3", 99)],
        [[], [], []],
      );
      assert.deepEqual(send("right", "a", "paid", 105), ["a 1+paid"]);
      assert.deepEqual(send("right", "c", "out of order", 104), ["c 3+out of order"]);
      assert.deepEqual(send("left", "d", "4", 112), []);
      assert.deepEqual(send("right", "d", "paid", 112), ["d 4+paid", "b 2+null"]);
      assert.deepEqual(warnings, []);
      assert.deepEqual(send("right", "b", "late", 105), []);
      assert.match(warnings.join(), /the window of its match has closed/);
    });

test("a stream join without graceMs accepts records for a day", () => {
  const { send } = driven((builder) =>
    builder.stream("left", texts).join(builder.stream("right", texts), pair, { withinMs: 10 }),
  );
  const dayMs = 86_400_000;
  send("left", "a", "1", 100);
  for (const topic of ["left", "right"]) send(topic, topic, "later", 100 + dayMs);
  assert.deepEqual(send("right", "a", "late", 105), ["a 1+late"]);
  for (const key of ["b", "c"]) send("right", key, "later", 200 + dayMs);
  assert.deepEqual(send("right", "a", "too late", 105), []);
});

test("a stream join without graceMs joins each record with all records processed earlier, in any timestamp order", () => {
  const { random } = createSimulation({ seed: 7 }).world("joins");
  const { send } = driven((builder) => {
    const right = builder.stream("right", texts);
    return builder.stream("left", texts).join(right, pair, { withinMs: { beforeMs: 3, afterMs: 8 } });
  });
  const records: { readonly isLeft: boolean; readonly key: string; readonly value: string; readonly time: number }[] =
    [];
  for (let number = 0; number < 300; number++) {
    const isLeft = random.integer(2) === 0;
    const [key, value, time] = [`key${random.integer(3)}`, String(number), number + random.integer(60)];
    const [earlierMs, laterMs] = isLeft ? [3, 8] : [8, 3];
    const met = records
      .filter((other) => other.isLeft !== isLeft && other.key === key)
      .filter((other) => other.time >= time - earlierMs && other.time <= time + laterMs)
      .sort((one, other) => one.time - other.time);
    const others = met.map((other) => other.value);
    const expected = others.map((other) => `${key} ${isLeft ? pair(value, other) : pair(other, value)}`);
    assert.deepEqual(send(isLeft ? "left" : "right", key, value, time), expected, `record ${number}`);
    records.push({ isLeft, key, value, time });
  }
});

test("a join window that cannot match any record is rejected", () => {
  const stream = new Builder().stream("in", texts);
  const join = (options: object) => () => stream.join(stream, pair, { withinMs: 1, graceMs: 0, ...options });
  assert.throws(join({ graceMs: -1 }), /graceMs is -1: it must be a whole number of at least 0/);
  assert.throws(join({ withinMs: undefined }), /withinMs is undefined/);
  assert.throws(join({ withinMs: -1 }), /withinMs is -1/);
  assert.throws(join({ withinMs: 0 }), /join window of 0 ms requires graceMs of at least 1/);
  assert.throws(join({ withinMs: { beforeMs: 5, afterMs: -6 } }), /no records can match/);
});

test("after a restart, a stream join still emits its pending unmatched records, and keeps duplicate records distinct", () => {
  const builder = new Builder();
  const right = builder.stream("right", texts);
  const left = builder.stream("left", texts);
  left.leftJoin(right, pair, { withinMs: 10, graceMs: 0 }).to("out", texts);
  const { topology } = builder;
  const rows = new Map([...topology.stores].map(([name, { groupBytes }]) => [name, new InMemoryStoreRows(groupBytes)]));
  const start = (): ((topic: string, key: string, value: string, timestamp: number) => string[]) => {
    const out: string[] = [];
    const task = new StreamTask(topology, topology.steps, {
      timePlan: new TimePlan(topology, "app"),
      applicationId: "app",
      partition: 0,
      logger: silentLogger,
      clock: new TestClock(),
      wake: () => {},
      requestCommit: () => {},
      openRows: (name, { groupBytes }) => rows.get(name) ?? new InMemoryStoreRows(groupBytes),
      send: ({ topic, key, value }) => void (topic === "out" && out.push(`${key} ${value}`)),
    });
    return (topic, key, value, timestamp) => {
      const bytes = { key: Buffer.from(key), value: Buffer.from(value) };
      task.add({ topic, partition: 0, offset: 0, timestamp, headers: [], ...bytes });
      task.processNext();
      task.runTimers();
      return out.splice(0);
    };
  };
  const first = start();
  first("left", "a", "alone", 100);
  first("left", "b", "1", 100);
  const second = start();
  second("left", "b", "2", 100);
  assert.deepEqual(second("right", "b", "x", 105).sort(), ["b 1+x", "b 2+x"]);
  const third = start();
  third("right", "d", "y", 200);
  assert.deepEqual(third("left", "c", "3", 200), ["a alone+null"]);
});

test("a foreign-key join ignores a late subscription response for a left row that has changed since", () => {
  const builder = new Builder();
  const options = { ...texts, on: (customer: string) => customer };
  const orders = builder.table("orders", texts);
  orders.leftJoin(builder.table("customers", texts), pair, options).toStream().to("out");
  const driver = drive(builder);
  driver.topic("customers").send({ key: "alice", value: "Berlin" });
  driver.topic("orders").send({ key: "1", value: "alice" });
  const [response] = driver.read("app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic");
  driver.topic("orders").send({ key: "1", value: "bob" });
  assert.deepEqual(
    driver.read("out").map(({ value }) => value),
    ["alice+Berlin", "bob+null"],
  );
  // The first response arrives only now, as if it had been on its way until here.
  assert(response !== undefined);
  driver.topic("app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic").send(response);
  assert.deepEqual(driver.read("out"), []);
});

/** An inner join of `orders`, whose values begin with a customer's name. Its responses arrive when the test says so. */
function joinWithDelayedResponses(options: { readonly store?: string }) {
  const builder = new Builder();
  const on = (order: string): string | null => /^[a-z]+/.exec(order)?.[0] ?? null;
  const customers = builder.table("customers", texts);
  const joined = builder.table("orders", texts).join(customers, pair, { ...texts, ...options, on });
  joined.toStream().to("out");
  const { topology } = builder;
  const [results, responses]: [(string | null)[], OutgoingRecord[]] = [[], []];
  const add = (record: OutgoingRecord): void => task.add({ ...record, partition: 0, offset: 0 });
  const task = new StreamTask(topology, topology.steps, {
    applicationId: "app",
    partition: 0,
    logger: silentLogger,
    clock: new TestClock(),
    wake: () => {},
    requestCommit: () => {},
    openRows: (_name, { groupBytes }) => new InMemoryStoreRows(groupBytes),
    send(record) {
      if (record.topic === "out") results.push(record.value && String(record.value));
      else if (record.topic.includes("RESPONSE")) responses.push(record);
      else if (task.topics.includes(record.topic)) add(record);
    },
  });
  const process = (record: OutgoingRecord): void => {
    add(record);
    while (task.processNext());
  };
  const send = (topic: string, key: string, value: string | null): void => {
    const bytes = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value) };
    process({ topic, partition: 0, timestamp: 0, headers: [], ...bytes });
  };
  /** Returns the last result. */
  const respond = (order: "in order" | "reversed" = "in order"): string | null | undefined => {
    if (order === "reversed") responses.reverse();
    for (let next = responses.shift(); next !== undefined; next = responses.shift()) process(next);
    return results.at(-1);
  };
  send("customers", "alice", "Berlin");
  send("orders", "1", "alice");
  assert.equal(respond(), "alice+Berlin");
  return { send, respond, responses, results };
}

test("an inner foreign-key join deletes the result of a delayed response if the left row returns to the same bytes", () => {
  for (const withoutKey of ["1", null]) {
    const { send, respond, responses } = joinWithDelayedResponses({});
    send("orders", "1", "alice 2");
    const delayed = responses.splice(0);
    send("orders", "1", "bob");
    send("orders", "1", withoutKey);
    respond();
    responses.push(...delayed);
    send("customers", "alice", null);
    send("orders", "1", "alice 2");
    assert.equal(respond(), null);
  }
});

test("an inner foreign-key join emits nothing for a new row without a match", () => {
  const { send, respond, results } = joinWithDelayedResponses({});
  send("orders", "2", "bob");
  send("orders", "2", "bob 2");
  respond();
  assert.deepEqual(results, ["alice+Berlin"]);
});

test("an inner foreign-key join deletes its result if the left row changes again before the response arrives", () => {
  for (const options of [{}, { store: "bills" }]) {
    for (const orders of [
      ["bob 1", "bob 2"],
      ["1", "2"],
      ["1", null],
      ["1", "bob"],
      [null, "bob"],
    ]) {
      const { send, respond } = joinWithDelayedResponses(options);
      for (const order of orders) send("orders", "1", order);
      assert.equal(respond(), null, orders.join());
    }
    const { send, respond } = joinWithDelayedResponses(options);
    send("customers", "alice", null);
    send("orders", "1", "alice 2");
    assert.equal(respond(), null);
  }
});

test("an inner foreign-key join has the current result after an outdated response without a match", () => {
  for (const order of ["in order", "reversed"] as const) {
    const { send, respond } = joinWithDelayedResponses({});
    send("orders", "1", "bob");
    send("orders", "1", "alice 2");
    assert.equal(respond(order), "alice 2+Berlin");
  }
});

test("a foreign-key left join emits a tombstone when its left row is deleted", () => {
  const builder = new Builder();
  const options = { ...texts, on: (customer: string) => customer };
  const orders = builder.table("orders", texts);
  orders.leftJoin(builder.table("customers", texts), pair, options).toStream().to("out");
  const driver = drive(builder);
  driver.topic("orders").send({ key: "1", value: "alice" });
  driver.topic("orders").send({ key: "1", value: null });
  const subscriptions = driver.read<string, { instruction: string }>(
    "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic",
  );
  assert.deepEqual(
    subscriptions.map(({ key, value }) => [key, value?.instruction]),
    [
      ["alice", "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE"],
      ["alice", "DELETE_KEY_NO_PROPAGATE"],
      [null, "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE"],
    ],
  );
  assert.deepEqual(
    driver.read("out").map(({ value }) => value),
    ["alice+null", null],
  );
});

test("two custom processors that read the same global table stay in separate sub-topologies", () => {
  const builder = new Builder();
  builder.globalTable("people", { ...texts, store: "people" });
  const people: StoreHandle<KeyValueStore<string, string>> = { name: "people" };
  for (const topic of ["one", "two"]) {
    const looking = builder.stream(topic, texts).process<string, string>(
      () => ({
        process({ value }, { forward, store }) {
          forward({ value: store(people).get(value)?.value ?? "nobody", key: topic });
        },
      }),
      { ...texts, stores: [people] },
    );
    looking.to("out");
  }
  const driver = drive(builder);
  driver.topic("people").send({ key: "alice", value: "Alice A." });
  driver.topic("one").send({ key: "1", value: "alice" });
  driver.topic("two").send({ key: "1", value: "bob" });
  assert.deepEqual(
    driver.read("out").map(({ key, value }) => `${key} ${value}`),
    ["one Alice A.", "two nobody"],
  );
  assert.match(builder.describe(), /Sub-topology: 0 for global store.*Sub-topology: 2\n/s);
});

test("a foreign-key join with a windowed table sends the lookups for all windows of a key to that key's partition", () => {
  const builder = new Builder();
  const visits = builder.stream("visits", texts).groupByKey();
  const counts = visits.window(tumbling({ sizeMs: 10, graceMs: 0 })).count();
  const first = (key: string) => ({ key, startMs: 0, endMs: 10 });
  builder.table("people", texts).join(counts, (name, count) => `${name} ${count}`, { ...texts, on: first });
  const { partitioners, steps } = builder.topology;
  const sink = steps.find((step) => step.kind === "sink" && String(step.topic).includes("REGISTRATION"));
  const partitionOf = partitioners.get(sink?.name ?? "");
  const partitionsOf = (key: string): unknown[] =>
    [0, 10, 20].map((startMs) =>
      partitionOf?.({ key: { key, startMs, endMs: startMs + 10 }, value: null, timestamp: 0, headers: [] }, 100),
    );
  assert.deepEqual(partitionsOf("alice"), Array(3).fill(murmur2PartitionForKey(Buffer.from("alice"), 100)));
});

test("a join can look up a global table by any derived key, and the table's rows can be queried", async () => {
  const builder = new Builder();
  const people = builder.globalTable("people", texts);
  const visits = builder.stream("visits", texts);
  visits.leftJoin(people, pair, { on: (name) => (name === "nobody" ? undefined : name) }).to("out", texts);
  const driver = drive(builder);
  driver.topic("people").send({ key: "alice", value: "Alice A." });
  for (const value of ["alice", "bob", "nobody"]) driver.topic("visits").send({ key: "1", value });
  assert.deepEqual(
    driver.read("out").map(({ value }) => value),
    ["alice+Alice A.", "bob+null", "nobody+null"],
  );
  assert.equal(await driver.view(people.view).get("alice"), "Alice A.");
});
