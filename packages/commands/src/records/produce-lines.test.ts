/** The reader properties of `samsa produce`, which are those of Kafka's line reader. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createLineParser, withSchemaEncoding } from "./produce-lines.ts";

const parserOf = (properties: object) => createLineParser(new Map(Object.entries(properties)));
const header = (key: string, value: string) => ({ key, value: Buffer.from(value) });

test("parse.key is true if a space follows the value, as it can in a file", () => {
  assert.deepEqual(parserOf({ "parse.key": "true " })(Buffer.from("k\tv"), 1).key, Buffer.from("k"));
});

test("null.marker in place of the headers means that the record has none", () => {
  const parse = parserOf({ "parse.headers": "true", "null.marker": "NULL" });
  assert.deepEqual(parse(Buffer.from("NULL\tv"), 1), { value: Buffer.from("v") });
});

test("headers.separator may be escaped, as Kafka's tool requires for characters of regular expressions", () => {
  const headersOf = (separator: string, text: string) =>
    parserOf({ "parse.headers": "true", "headers.separator": separator })(Buffer.from(`${text}\tv`), 1).headers;
  const expected = [header("a", "1"), header("b", "2")];
  for (const separator of ["|", "\\|"]) assert.deepEqual(headersOf(separator, "a:1|b:2"), expected);
  assert.deepEqual(headersOf("\\|", "a:1\\|b:2"), expected);
});

test("a value that is encoded by its schema loses the header that names another schema", () => {
  const parse = withSchemaEncoding(parserOf({ "parse.headers": "true" }), { key: undefined, value: Buffer.from });
  const { headers } = parse(Buffer.from("__value_schema_id:x,__key_schema_id:y\t1"), 1);
  assert.deepEqual(headers, [header("__key_schema_id", "y")]);
});
