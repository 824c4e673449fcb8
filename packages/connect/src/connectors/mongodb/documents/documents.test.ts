/** Documents between BSON and JSON without a server. The suite `mongodb-setups` has all types with one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as driver from "mongodb";
import { validateMongoUrl } from "../connection.ts";
import { asBsonDocument, ExtendedJsonWriter } from "./bson-to-json.ts";
import { parseDocumentId, rowKeyOfDocumentId } from "./document-ids.ts";
import { type BsonDocument, parseExtendedJson } from "./json-to-bson.ts";

const jsonOf = (bytes: Uint8Array, mode: "strict" | "relaxed" | "normalized" = "strict"): string =>
  new ExtendedJsonWriter(driver, mode).write(asBsonDocument(Buffer.from(bytes)));

const bytesOf = (json: string): Uint8Array => driver.BSON.serialize(parseExtendedJson(driver, json) as BsonDocument);

function documentWith(type: number, hex: string): Buffer {
  const value = Buffer.from(hex, "hex");
  return Buffer.from([value.length + 8, 0, 0, 0, type, 0x61, 0, ...value, 0]);
}

test("a BSON document round-trips through Extended JSON with its types, field order and field names such as $date", () => {
  const json =
    '{"b": 1,"7": 1.0,"__proto__": {"$numberLong": "1"},"c": [-0.0,{"$date": -1}],"d": {"\\u0024date": 5},"e": {"$binary": "AP8=","$type": "02"}}';
  assert.equal(jsonOf(bytesOf(json)), json);
  assert.deepEqual(driver.BSON.deserialize(bytesOf(json)).d, { $date: 5 });
});

test("relaxed Extended JSON formats dates and longs as Debezium does in MongoDB record keys", () => {
  const json = '{"a": [{"$date": 1120},{"$date": 10000},{"$numberLong": "9007199254740993"}]}';
  const dates = '{"$date": "1970-01-01T00:00:01.12Z"},{"$date": "1970-01-01T00:00:10Z"}';
  assert.equal(jsonOf(bytesOf(json), "relaxed"), `{"a": [${dates},9007199254740993]}`);
});

test("normalized Extended JSON has one text for values that MongoDB treats as equal, and different texts for others", () => {
  const decimal = (text: string): string => `{"$numberDecimal": "${text}"}`;
  const groups = [
    ["0", "-0.0", decimal("-0.00"), decimal("0E+5")],
    ["-10", "-10.0", '{"$numberLong": "-10"}', decimal("-10.00"), decimal("-1E+1")],
    ["1152921504606846976", "1152921504606847000.0", decimal("1152921504606846976.0")],
    ["1152921504606847000", decimal("1152921504606847E+3")],
    ["1e+21", decimal("1E+21")],
    ["7.5", decimal("7.50")],
    ["0.1"],
    ['"a"', '{"$symbol": "a"}'],
    [decimal("0.1000000000000000055511151231257827")],
    [decimal("0.1"), decimal("0.100")],
    [decimal("1E+6144"), decimal("10E+6143")],
    ['{"$numberDouble": "NaN"}', decimal("NaN")],
    ['{"$numberDouble": "-Infinity"}', decimal("-Infinity")],
  ];
  const texts = groups.flatMap((group) => [
    ...new Set(group.map((id) => jsonOf(bytesOf(`{"a": ${id}}`), "normalized"))),
  ]);
  assert.deepEqual([texts.length, new Set(texts).size], [groups.length, groups.length]);
  for (const text of texts) assert.equal(jsonOf(bytesOf(text), "normalized"), text);
});

test("BSON values that the MongoDB driver cannot write are converted to JSON, and converting them back throws", () => {
  const pointer = jsonOf(documentWith(12, `020000006300${"ab".repeat(12)}`));
  assert.equal(pointer, `{"a": {"$dbPointer": {"$ref": "c","$id": {"$oid": "${"ab".repeat(12)}"}}}}`);
  assert.throws(() => bytesOf(pointer), /deprecated type \$dbPointer/);
  assert.throws(() => bytesOf(jsonOf(documentWith(6, ""))), /deprecated type \$undefined/);
  assert.throws(() => bytesOf(jsonOf(documentWith(9, "ffffffffffffff7f"))), /beyond the year/);
  assert.throws(() => bytesOf('{"a": 1,"a": 2}'), /field a twice/);
  assert.throws(() => bytesOf('{"a": "\ud83d"}'), /half of a surrogate pair/);
  assert.throws(() => jsonOf(documentWith(2, "02000000ff00")), /not valid UTF-8/);
});

test("a MongoDB _id round-trips through its row key, and ids of different BSON types get different keys", () => {
  const hex = "65ab00000000000000000001";
  const ids = [`{"$oid": "${hex}"}`, `"${hex}"`, "1", '"1"', '"ada"', '""', "null", '"null"'];
  assert.deepEqual(ids.map(rowKeyOfDocumentId), [hex, `"${hex}"`, "1", '"1"', "ada", '""', "null", '"null"']);
  for (const id of ids)
    assert.deepEqual(parseDocumentId(driver, rowKeyOfDocumentId(id)), parseExtendedJson(driver, id));
});

test("a MongoDB URL is rejected if it names a local file or uses the worker's cloud credentials", () => {
  assert.equal(validateMongoUrl("mongodb+srv://app:p@a,b/shop?tls=true&authMechanism=SCRAM-SHA-256"), undefined);
  assert.match(validateMongoUrl("mongodb://a/?tlsCAFil%65=ca.pem") ?? "", /cannot name files/);
  assert.match(validateMongoUrl("mongodb://a?AUTHMECHANISM=MONGODB-AWS") ?? "", /with a password/);
  assert.match(validateMongoUrl("postgres://a") ?? "", /must have the form/);
});
