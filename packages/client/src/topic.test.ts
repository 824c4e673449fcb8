/** Declared topics against a node. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startNode } from "samsa";
import { int32, json, Kafka, nullable, type StandardSchema, silentLogger } from "./index.ts";

const node = await startNode({
  topics: { payments: 1, prices: 1, mixed: 1, words: 1 },
  properties: { "log.retention.ms": "-1" },
});
const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
after(async () => {
  await kafka.close();
  await node.stop();
});

const list: StandardSchema<string[], string> = {
  "~standard": {
    validate: (value) =>
      typeof value === "string" ? { value: value.split(",") } : { issues: [{ message: "expected a string" }] },
  },
};

test("a topic sends its schema's input, and its consumer and its table get the output", async () => {
  const payments = kafka.topic("payments", { key: int32, value: nullable(json(list)) });
  await payments.send({ key: 1, value: "new,gift" });
  await payments.send([
    { key: 2, value: "old" },
    { key: 2, value: null },
  ]);
  const consumed: unknown[] = [];
  for await (const { key, value } of payments.consumer({ from: "earliest", until: "end" })) consumed.push([key, value]);
  assert.deepEqual(consumed, [
    [1, ["new", "gift"]],
    [2, ["old"]],
    [2, null],
  ]);
  assert.deepEqual([...(await payments.table()).rows], [[1, ["new", "gift"]]]);
  const counts = await payments.table({ by: () => "tags", initial: () => 0, evolve: (sum, tags) => sum + tags.length });
  assert.equal(counts.rows.get("tags"), 3);
});

test("a topic refuses a value that it cannot read back, and sends the others", async () => {
  const prices = kafka.topic("prices", { value: nullable(json()) });
  const refused = [
    [Number("12,50"), /the value is NaN, which JSON would write as null/],
    [{ cents: 1 / 0 }, /cents is Infinity/],
    [{ at: [new Date("soon")] }, /0 is Invalid Date/],
  ] as const;
  await prices.send({ key: "book", value: { cents: 1000, note: null } });
  for (const [value, message] of refused)
    await assert.rejects(async () => prices.send({ key: "book", value }), { code: "BAD_VALUE", message });
  const written = kafka.topic("prices", { value: json(list, { write: "output" }) });
  await assert.rejects(
    async () => written.send({ key: "book", value: "a,b" }),
    /reject its JSON when it is read: expected a string/,
  );
  assert.deepEqual([...(await prices.table()).rows], [["book", { cents: 1000, note: null }]]);
});

test("topics that are declared for each record share one producer's connection", async () => {
  await using own = new Kafka(node.clientOptions);
  await own.topic("words").send({ value: "first" });
  const { connections } = own.statistics();
  for (let count = 0; count < 10; count++) await own.topic("words").send({ value: "next" });
  assert.equal(own.statistics().connections, connections);
});

test("close throws the failure of a topic's record that nobody has awaited", async () => {
  const own = new Kafka({ ...node.clientOptions, logger: silentLogger });
  own.topic("words", { value: int32 }).send({ value: 0.5 });
  await assert.rejects(own.close(), { code: "BAD_VALUE" });
});

test("a record that cannot be deserialized names onBadRecord, which skips it", async () => {
  await kafka.topic("mixed").send([{ value: "{" }, { value: "1" }]);
  const read = async (options = {}): Promise<unknown[]> => {
    const values: unknown[] = [];
    await using consumer = kafka
      .topic("mixed", { value: json() })
      .consumer({ from: "earliest", until: "end", ...options });
    for await (const { value } of consumer) values.push(value);
    return values;
  };
  await assert.rejects(read(), { code: "BAD_VALUE", message: /offset 0 of mixed-0 .*onBadRecord can skip the record/ });
  assert.deepEqual(await read({ onBadRecord: "skip" }), [1]);
});

test("a topic refuses a name or options of another type", async () => {
  assert.throws(() => kafka.topic(5 as never), /kafka.topic: name is 5/);
  assert.throws(() => kafka.topic("words", { value: json as never }), /options.value is .*expected a type/);
  assert.throws(() => kafka.topic("words").consumer("billing" as never), /topic.consumer: options is "billing"/);
  await assert.rejects(kafka.topic("words").table("all" as never), /topic.table: options is "all"/);
});

test("a topic refuses a record without the field value, also if its type allows null", async () => {
  for (const value of [json(), nullable(json())])
    await assert.rejects(
      async () => kafka.topic("prices", { value }).send({ key: "book", cents: 900 } as never),
      /is undefined; expected \{ key, value \}/,
    );
});

test("a topic refuses a schema that is not wrapped in json", () => {
  const schema = { ...list, encode: String, decode: String };
  assert.throws(() => kafka.topic("words", { value: schema }), /options.value is a schema; expected json\(schema\)/);
});
