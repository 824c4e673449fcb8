/** Values as a query and the binlog give them become the same, and offsets name what is written. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printType } from "@samsa/values";
import { valueTypeOfConnectSchema } from "../../connector/values/types.ts";
import { verifyBinlogIdentity } from "./binlog/binlog-identity.ts";
import { addGtidToSet, emptyGtidSet, hasGtidsMissingFrom } from "./gtids.ts";
import {
  type BinlogIdentity,
  binlogPositionToSourceOffset,
  initialBinlogPosition,
  sourceOffsetToBinlogPosition,
} from "./position.ts";
import { createColumnCodec, type MysqlValueHandlingModes } from "./records/column-codec.ts";

const debezium: MysqlValueHandlingModes = {
  "decimal.handling.mode": "precise",
  "time.precision.mode": "adaptive_time_microseconds",
  "interval.handling.mode": "numeric",
  "binary.handling.mode": "bytes",
  "hstore.handling.mode": "json",
  "bigint.unsigned.handling.mode": "long",
};
const readable: MysqlValueHandlingModes = {
  ...debezium,
  "decimal.handling.mode": "string",
  "time.precision.mode": "isostring",
  "binary.handling.mode": "hex",
  "bigint.unsigned.handling.mode": "precise",
};

const read = (text: string, value: unknown, modes = debezium): unknown =>
  createColumnCodec({ text, labels: [] }, modes)?.read(value);

test("MySQL values decode to the same result from a snapshot query and from the binlog", () => {
  for (const [type, queried, logged, expected] of [
    ["int(10) unsigned", "4294967295", 4_294_967_295, 4_294_967_295],
    ["bigint(20)", "-9223372036854775808", "-9223372036854775808", -9_223_372_036_854_775_808n],
    ["float", "0.1", Math.fround(0.1), 0.1],
    ["float", "150039.125", 150_039.125, 150_039.13],
    ["binary(4)", Buffer.from([1, 0, 0, 0]), Buffer.from([1]), Buffer.from([1, 0, 0, 0])],
    ["bit(9)", Buffer.from([1, 1]), Buffer.from([1, 1]), Buffer.from([1, 1])],
    ["uuid", "123e4567-e89b-12d3-a456-426655440000", Buffer.from("123e4567e89b12d3a45642665544", "hex"), undefined],
  ] as const) {
    assert.deepEqual(read(type, queried), expected ?? queried, type);
    assert.deepEqual(read(type, logged), expected ?? queried, type);
  }
});

test("the MySQL source decodes negative TIME values, and decodes the date 0000-00-00 as null", () => {
  assert.equal(read("time(3)", "-100:00:01.500"), -360_001_500_000);
  assert.equal(read("time", "-10:20:30", readable), "-10:20:30Z");
  assert.equal(read("date", "0000-00-00"), null);
  assert.equal(read("datetime(3)", "1970-01-02 00:00:00.500"), 86_400_500);
  assert.equal(read("bigint(20) unsigned", "18446744073709551615"), -1);
  assert.equal(read("bigint(20) unsigned", "18446744073709551615", readable), "18446744073709551615");
  assert.equal(createColumnCodec({ text: "geometry", labels: [] }, debezium), undefined);
});

test("the MySQL source reports an invalid date, such as 1987-05-00 or 1987-02-29", () => {
  const codec = createColumnCodec({ text: "date", labels: [] }, debezium, true);
  assert.match(String(codec?.differenceOf?.(null, "1987-05-00")), /written as null/);
  assert.match(String(codec?.differenceOf?.(null, "1987-02-29")), /not valid dates/);
  for (const value of [null, "1987-05-31"]) assert.equal(codec?.differenceOf?.(null, value), undefined);
});

test("the MySQL source decodes a zero date in a NOT NULL column as 1970-01-01", () => {
  assert.equal(createColumnCodec({ text: "datetime", labels: [] }, debezium, false)?.read("0000-00-00 00:00:00"), 0);
});

test("a MySQL source offset round-trips the row count of a transaction, prepared XA transactions and unfinished snapshots", () => {
  const at = { file: "binlog.000002", pos: 4711, gtids: "0-1-5" };
  const prepared = [{ ...at, xid: "78,,1", gtid: "0-1-4" }];
  const position = {
    ...initialBinlogPosition(at),
    rows: 3,
    gtidOfRows: "0-1-6",
    prepared,
    unfinished: ["shop.a", "shop.b"],
    begun: ["shop.a"],
  };
  assert.deepEqual(sourceOffsetToBinlogPosition(binlogPositionToSourceOffset(position, 1000)), {
    position,
    isForeign: false,
    isInSnapshot: true,
  });
  const takenOver = { ...initialBinlogPosition(at), isTakenOver: true };
  assert.deepEqual(sourceOffsetToBinlogPosition({ ...at, samsa_rows: 3 })?.position, { ...takenOver, rows: 3 });
  assert.deepEqual(sourceOffsetToBinlogPosition({ ...at, row: 2, event: 3 })?.position, {
    ...takenOver,
    rows: 2,
    events: 3,
  });
  assert.deepEqual(sourceOffsetToBinlogPosition({ ...at, row: 2 })?.position, { ...takenOver, rows: 2 });
  assert.equal(addGtidToSet("0-1-5,10-2-7", "0-3-1"), "0-3-1,10-2-7");
});

test("MariaDB columns map to the expected types in each handling mode, and TIME is not a time of day", () => {
  const expectations = [
    ["decimal(10,2)", "decimal(10,2) as text", "decimal(10,2) as text"],
    ["bigint unsigned", "int64", "decimal(20,0) as text"],
    ["datetime", "timestamp(3) as debezium", "timestamp(3) as text"],
    ["timestamp(6)", "timestamptz(6) as text", "timestamptz(6) as text"],
    ["time(6)", "int64", "string"],
    ["blob", "bytes", "bytes as hex"],
    ["uuid", "uuid", "uuid"],
  ] as const;
  const typeOf = (text: string, modes: MysqlValueHandlingModes) =>
    printType(valueTypeOfConnectSchema(createColumnCodec({ text, labels: [] }, modes)!.schema));
  const hex: MysqlValueHandlingModes = { ...readable, "binary.handling.mode": "hex" };
  for (const [text, ...types] of expectations) assert.deepEqual([typeOf(text, debezium), typeOf(text, hex)], types);
});

test("the MySQL source reports an unsigned BIGINT that overflows to a negative value", () => {
  const codec = createColumnCodec({ text: "bigint(20) unsigned", labels: [] }, debezium);
  assert.equal(codec?.differenceOf?.(codec.read("9223372036854775807")), undefined);
  assert.match(String(codec?.differenceOf?.(codec.read("9223372036854775808"))), /negative/);
});

test("a Galera cluster with another UUID is detected as a different server; another node of the same cluster is not", async () => {
  const differences: string[] = [];
  const check = (cluster: string, timestampMs: number, stored?: BinlogIdentity) => {
    const database = {
      flavor: "mariadb",
      query: async (sql: string) => [{ Value: sql.includes("wsrep") ? cluster : "binlog.000001" }],
      variable: async (name: string) => (name === "wsrep_on" ? "ON" : "1"),
    };
    const open = () => ({ next: async () => ({ event: { timestampMs } }), stop() {} });
    return verifyBinlogIdentity(database as never, open as never, { identity: stored, gtids: "" }, (text) =>
      differences.push(...text.details),
    );
  };
  const stored = await check("a1", 2, await check("a1", 1));
  assert.equal(differences.length, 0);
  await check("b2", 3, stored);
  assert.match(differences.join(), /b2 has replaced a1/);
});

test("a MySQL GTID set accepts tagged GTIDs, and becomes unknown after a transaction without a GTID", () => {
  const uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  assert.equal(addGtidToSet(addGtidToSet(emptyGtidSet, `${uuid}:1`), `${uuid}:ops:1`), `${uuid}:1:ops:1`);
  assert.deepEqual([addGtidToSet("", `${uuid}:7`), addGtidToSet(`${uuid}:1-6`, "")], ["", ""]);
  assert.equal(hasGtidsMissingFrom(`${uuid}:1-3`, `${uuid}:1:3-9`), true);
  assert.equal(hasGtidsMissingFrom(`${uuid}:1-3`, `${uuid}:1-9`), false);
  assert.equal(hasGtidsMissingFrom(`${uuid}:1`, emptyGtidSet), true);
});

test("a MySQL source offset within a transaction has Debezium's event and row, and the count of rows to skip on resume", () => {
  const position = { ...initialBinlogPosition({ file: "binlog.000001", pos: 4, gtids: emptyGtidSet }), rows: 5 };
  const offset = binlogPositionToSourceOffset({ ...position, forDebezium: { event: 4, row: 2 } }, 0);
  assert.deepEqual([offset.event, offset.row, offset.gtids], [4, 2, ""]);
  assert.deepEqual(sourceOffsetToBinlogPosition(offset)?.position, position);
});

test("the MySQL source rejects binary JSON that is truncated, cyclic or of an unknown type", () => {
  assert.equal(read("json", Buffer.from("0b000000000000f03f", "hex")), "1.0");
  for (const hex of ["0c0561", "0201000700020000", "0d"])
    assert.throws(() => read("json", Buffer.from(hex, "hex")), /cannot be decoded/, hex);
});
