/** These tests show what the driver guarantees to the tests of applications, and what an application is refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int32, json, KafkaError, text } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { Builder, test as drive } from "../index.ts";

const texts = { key: text, value: text };

test("the test driver serializes keys and values with the application's types", () => {
  const builder = new Builder();
  const orders = builder.stream("orders", { key: text, value: json<{ customer: string }>() });
  orders
    .groupBy((order) => order.customer, { key: text })
    .count({ store: "orders-of" })
    .toStream()
    .to("counts");
  const driver = drive(builder, { applicationId: "shop" });
  driver.topic("orders").send({ key: "1", value: { customer: "alice" }, timestamp: 7 });
  assert.deepEqual(driver.topics, ["counts", "shop-orders-of-changelog", "shop-orders-of-repartition"]);
  const count = { key: "alice", value: 1, timestamp: 7, headers: [] };
  assert.deepEqual(driver.read("counts"), [count]);
  assert.deepEqual(driver.read("shop-orders-of-changelog"), [count]);
  assert.deepEqual(driver.read("shop-orders-of-repartition"), [{ ...count, value: { customer: "alice" } }]);
  assert.deepEqual(driver.read("counts"), [], "what was read is not given again");
});

test("a test record without a timestamp gets the driver's time, and keeps its headers", () => {
  const builder = new Builder();
  builder.stream("in", texts).to("out");
  const driver = drive(builder, { startMs: 1000 });
  const input = driver.topic("in", texts);
  const headers = [{ key: "from", value: "here" }];
  input.send({ key: "a", value: "x", headers });
  driver.advance(5);
  input.send({ key: "a", value: "y" });
  assert.deepEqual(driver.read("out", texts), [
    { key: "a", value: "x", timestamp: 1000, headers },
    { key: "a", value: "y", timestamp: 1005, headers: [] },
  ]);
});

test("mutating an aggregate does not change results that were emitted earlier", () => {
  const builder = new Builder();
  const lists = builder.stream("in", texts).groupByKey();
  const add = (list: string[], value: string): string[] => {
    list.push(value);
    return list;
  };
  lists
    .aggregate(() => [], add, { value: json<string[]>() })
    .toStream()
    .to("out");
  const driver = drive(builder);
  for (const value of ["x", "y"]) driver.topic("in").send({ key: "a", value });
  assert.deepEqual(
    driver.read("out").map(({ value }) => value),
    [["x"], ["x", "y"]],
  );
});

test("regrouping a table moves a row from its old group to its new one, even if the aggregator mutates the row in place", () => {
  const builder = new Builder();
  const add = (list: string[], value: string): string[] => {
    list.push(value);
    return list;
  };
  const lists = builder
    .stream("in", texts)
    .groupByKey()
    .aggregate(() => [], add, { value: json<string[]>() });
  lists
    .groupBy((list) => [String(list.length), ""], texts)
    .count()
    .toStream()
    .to("sizes");
  const driver = drive(builder);
  for (const value of ["x", "y"]) driver.topic("in").send({ key: "a", value });
  assert.deepEqual(
    driver.read("sizes").map(({ key, value }) => [key, value]),
    [
      ["1", 1],
      ["1", 0],
      ["2", 1],
    ],
  );
});

test("a mutated aggregate of a grouped table is emitted with the correct old value", () => {
  const builder = new Builder();
  const lists = builder
    .table("in", texts)
    .groupBy((value, key) => [value, key], texts)
    .aggregate<string[]>(
      () => [],
      (list, key) => {
        list.push(key);
        return list;
      },
      (list, key) => {
        list.splice(list.indexOf(key), 1);
        return list;
      },
      { value: json<string[]>() },
    );
  lists
    .groupBy((list) => [String(list.length), ""], texts)
    .count()
    .toStream()
    .to("sizes");
  const driver = drive(builder);
  for (const key of ["a", "b"]) driver.topic("in").send({ key, value: "x" });
  assert.deepEqual(
    driver.read("sizes").map(({ key, value }) => [key, value]),
    [
      ["1", 1],
      ["1", 0],
      ["2", 1],
    ],
  );
});

test("an aggregation logs a warning when it skips a record without a key", () => {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (message) => warnings.push(message) };
  const builder = new Builder();
  builder.stream("in", texts).groupByKey().count();
  drive(builder, { logger }).topic("in").send({ key: null, value: "x" });
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /^count \(\S+\) skips a record: .*without a key/);
});

test("the test driver rejects a value of the wrong type with the topic's name", () => {
  const builder = new Builder();
  builder.stream("in", { key: text, value: int32 }).to("out");
  const driver = drive(builder);
  const input = driver.topic("in", texts);
  assert.throws(
    () => input.send({ key: "a", value: "much too long" }),
    /stream \(\S+\) failed at offset 0 of in-0: a value of the topic in cannot be deserialized/,
  );
  input.send({ key: "a", value: "four" });
  assert.equal(driver.read("out").length, 1);
});

test("the test driver rejects topics that are not in the topology", () => {
  const builder = new Builder();
  builder.stream("in", texts).to("out");
  const driver = drive(builder);
  assert.throws(() => driver.topic("out"), isError("BAD_OPTION", /does not read the topic out/));
  assert.throws(() => driver.read("elsewhere"), isError("BAD_OPTION", /does not write the topic elsewhere/));
});

test("a missing key or value type is rejected with a hint when the topology is built", () => {
  const mapped = new Builder().stream("in", texts).mapValues((value) => value.length);
  assert.throws(() => mapped.to("out"), isError("BAD_OPTION", /topic out needs a type for its values: set \{ value/));
  const rekeyed = new Builder().stream("in", texts).rekey((value) => value.length);
  assert.throws(() => rekeyed.groupByKey().count(), isError("BAD_OPTION", /needs a type for its keys: set \{ key/));
  const lengths = mapped.toTable();
  assert.throws(
    () => mapped.join(lengths, (one) => one),
    isError("BAD_OPTION", /store KSTREAM-TOTABLE.* type for its values/),
  );
});

test("the topology builder rejects duplicate step names, store names and source topics", () => {
  const builder = new Builder();
  const stream = builder.stream("in", { ...texts, name: "input" });
  assert.throws(
    () => stream.filter(() => true, { name: "input" }),
    isError("BAD_OPTION", /step name input is used twice/),
  );
  assert.throws(() => builder.stream([], texts), isError("BAD_OPTION", /no topic to read/));
  assert.throws(() => builder.table("in", texts), isError("BAD_OPTION", /topic in: input already reads it/));
  builder.table("rows", { ...texts, store: "rows" });
  assert.throws(() => stream.toTable({ store: "rows" }), isError("BAD_OPTION", /store name rows is used twice/));
});

function isError(code: string, message: RegExp): (error: unknown) => boolean {
  return (error) => {
    assert(KafkaError.is(error), String(error));
    assert.equal(error.code, code);
    assert.match(error.message, message);
    return true;
  };
}
