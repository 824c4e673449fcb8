/** A deleted row has only values that are known. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { toRowChangeDto } from "./row-change.ts";

const event = (fields: object, connector = "postgresql"): Buffer =>
  Buffer.from(JSON.stringify({ ...fields, source: { connector } }));
const deletion = { op: "d", before: { id: 7, city: "" } };
const shown = (...args: Parameters<typeof toRowChangeDto>): string | undefined =>
  toRowChangeDto(...args)
    ?.fields.map(({ name, value }) => `${name}=${value}`)
    .join();

test("a deletion from PostgreSQL shows only its key, or the previous row of the key", () => {
  const value = event(deletion);
  for (const key of ['{"id":7}', '{"schema":{},"payload":{"id":7}}']) assert.equal(shown({ key, value }), "id=7");
  assert.equal(shown({ key: "7", value }), "");
  assert.equal(toRowChangeDto({ key: "7", value })?.isCompared, false);
  assert.equal(shown({ key: "7", value }, event({ op: "c", after: { id: 7, city: "Oslo" } })), 'id=7,city="Oslo"');
});

test("a deletion from MySQL or from a table without a key shows its old row", () => {
  assert.equal(shown({ key: '{"id":7}', value: event(deletion, "mysql") }), 'id=7,city=""');
  assert.equal(shown({ key: null, value: event(deletion) }), 'id=7,city=""');
});
