/** Tables over the change events of a database whose columns were migrated without a snapshot. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startNode } from "samsa";
import { json, Kafka, silentLogger, text } from "../index.ts";

const node = await startNode({ properties: { "log.retention.ms": "-1" } });
const errors: string[] = [];
const logger = { ...silentLogger, error: (message: string) => void errors.push(message) };
const kafka = new Kafka({ brokers: node.bootstrapServers, logger });
after(async () => {
  await kafka.close();
  await node.stop();
});

/** `write` takes the text of a row, or null for a tombstone. */
async function createTable(topic: string) {
  await kafka.admin().topics.create([{ name: topic, partitions: 2 }]);
  const producer = kafka.producer();
  let timestamp = Date.now();
  const write = (partition: number, key: string, row: string | null, header: object = {}) =>
    producer.send(topic, {
      partition,
      key,
      timestamp: timestamp++,
      value: row && `{"before":null,"after":${row},"source":{"total":1},"op":"c"}`,
      headers: { "samsa.types": JSON.stringify({ topic, envelope: "debezium", ...header }) },
    });
  return write;
}

const value = json<{ after: object }>();
const rowsOf = (table: { readonly rows: ReadonlyMap<string, { after: object }> }) =>
  Object.fromEntries(Array.from(table.rows, ([key, row]) => [key, row.after]));
const renamed = { formerNames: { amount: ["total"] } };

test("a schema gets older rows with the new name, also if tombstones follow the only event that has it", async () => {
  const write = await createTable("loaded");
  await write(0, "a", '{"total":1}');
  await write(1, "b", '{"total":2}');
  await write(1, "c", '{"amount":3}', renamed);
  await Promise.all(Array.from({ length: 300 }, (_, number) => write(1, `gone${number}`, null)));
  const validate = (event: unknown) => {
    const value = event as { after: object };
    return String(Object.keys(value.after)) === "amount" ? { value } : { issues: [{ message: "other fields" }] };
  };
  const schema = { "~standard": { version: 1, vendor: "test", validate } } as const;
  await using table = await kafka.table("loaded", { value: json(schema) });
  assert.deepEqual(rowsOf(table), { a: { amount: 1 }, b: { amount: 2 }, c: { amount: 3 } });
});

test("an open table and a fold follow two renames, and lose no row meanwhile", async () => {
  const write = await createTable("followed");
  await write(0, "a", '{"total":1}');
  await using table = await kafka.table("followed", { value });
  const evolve = (names: string, { after }: { after: object }) => names + Object.keys(after);
  await using fold = await kafka.table("followed", { value, initial: () => "", evolve });
  const changes = table.changes();
  await table.reached(await write(1, "b", '{"amount":2}', renamed));
  assert.deepEqual(rowsOf(table), { a: { amount: 1 }, b: { amount: 2 } });
  assert.notEqual((await changes.next()).value?.row, undefined);
  await write(1, "c", '{"total":3}', { formerNames: { total: ["amount"] } });
  await Promise.all([table.caughtUp(), fold.caughtUp()]);
  assert.deepEqual(rowsOf(table), { a: { total: 1 }, b: { total: 2 }, c: { total: 3 } });
  assert.deepEqual([...fold.rows.values()], ["total", "total", "total"]);
  assert.deepEqual(errors, []);
});

test("a new column with a former name keeps that name", async () => {
  const write = await createTable("reused");
  await write(1, "a", '{"amount":1}', renamed);
  await write(0, "b", '{"total":2}');
  await using table = await kafka.table("reused", { value });
  assert.deepEqual(rowsOf(table), { a: { amount: 1 }, b: { total: 2 } });
});

test("only the names of columns change, and each event is decoded once", async () => {
  const write = await createTable("exact");
  const rest = String.raw`"note":"\"total\":{\\","list":[{"total":1}],"n":1.50000000000000000001}`;
  await write(0, "a", `{"total":{"total":"é"},${rest}`);
  for (let number = 0; number < 3; number++) await write(number % 2, "b", '{"amount":2}', renamed);
  let decoded = 0;
  const decode = (bytes: Buffer): string => {
    decoded++;
    return text.decode(bytes);
  };
  await using table = await kafka.table("exact", { value: { ...text, decode } });
  const row = `{"amount":{"total":"é"},${rest}`;
  assert.equal(table.rows.get("a"), `{"before":null,"after":${row},"source":{"total":1},"op":"c"}`);
  assert.equal(decoded, 4);
});

test("an invalid header and the header of another topic change nothing", async () => {
  const write = await createTable("copied");
  await write(0, "a", '{"total":1}');
  await using table = await kafka.table("copied", { value });
  for (const header of [{ ...renamed, topic: "other" }, { formerNames: { amount: "total" } }, { formerNames: 7 }]) {
    await table.reached(await write(0, "b", "{}", header));
    assert.deepEqual(rowsOf(table).a, { total: 1 });
  }
});

test("rows from before a column have its missing value, also if the column was renamed since", async () => {
  const write = await createTable("filled");
  await write(0, "a", '{"id":{"big":1}}');
  await using table = await kafka.table("filled", { value });
  await table.reached(await write(1, "b", '{"id":2,"total":null}', { missingValues: { total: '"1.50"' } }));
  assert.deepEqual(rowsOf(table), { a: { id: { big: 1 }, total: "1.50" }, b: { id: 2, total: null } });
  const missingValues = { amount: '"1.50"', big: "9007199254740993", broken: '1,"id":7' };
  await table.reached(await write(0, "c", '{"id":3,"amount":"2","big":0}', { ...renamed, missingValues }));
  assert.deepEqual(rowsOf(table), {
    a: { id: { big: 1 }, amount: "1.50", big: 9007199254740993n },
    b: { id: 2, amount: null, big: 9007199254740993n },
    c: { id: 3, amount: "2", big: 0 },
  });
});
