/** Compares versioned tables with the results of Kafka Streams 4.3.1 for the same records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { bytes, KafkaError, text } from "@samsa/client";
import { Builder, test as drive, type TestDriver } from "../index.ts";

const texts = { key: text, value: text };

/** Topic, key, value and time. Some updates of `t` are late, and three of them too late or replaced already. */
const input =
  "s k s1 10; t k a1 5; s k s2 11; t k b2 20; q k q1 21; s k s3 7; t k a0 12; s k s4 13; t k - 30; t k a3 25; s k s5 26; t k a9 90; " +
  "t k b1 30; t k b4 60; s k s6 61; s k s7 35; t j a1 50; t j b2 45; s j s8 47; t m a1 20; s m s9 95";

const outputs = {
  all: "k=a1@5 k=b2@20 k=a0@12 k=null@30 k=a3@25 k=a9@90 k=b4@60 j=a1@50 j=b2@45",
  filtered: "k=a1@5 k=null@20 k=a0@12 k=null@30 k=a3@25 k=a9@90 k=null@60 j=a1@50 j=null@45",
  mapped: "k=a1!@5 k=b2!@20 k=a0!@12 k=null@30 k=a3!@25 k=a9!@90 k=b4!@60 j=a1!@50 j=b2!@45",
  kept: "k=a1@5 k=null@20 k=a0@12 k=null@30 k=a3@25 k=a9@90 k=null@60 j=a1@50 j=null@45",
  counts: "a=1@5 a=0@20 b=1@20 b=0@30 a=1@90 a=2@90",
  joined: "k=a1+null@5 k=b2+null@20 k=b2+q1@21 k=null@30 k=a9+q1@90 j=a1+null@50",
  met: "k=s1+null@10 k=s2+a1@11 k=s3+a1@7 k=s4+a0@13 k=s5+a3@26 k=s6+b4@61 k=s7+null@35 j=s8+b2@47 m=s9+null@95",
  "met-filtered":
    "k=s1+null@10 k=s2+a1@11 k=s3+a1@7 k=s4+a0@13 k=s5+a3@26 k=s6+null@61 k=s7+null@35 j=s8+null@47 m=s9+null@95",
  "app-v-changelog": "k=a1@5 k=b2@20 k=a0@12 k=null@30 k=a3@25 k=a9@90 k=b1@30 k=b4@60 j=a1@50 j=b2@45 m=a1@20",
  "app-kept-changelog": "k=a1@5 k=null@20 k=a0@12 k=null@30 k=a3@25 k=a9@90 k=null@60 j=a1@50 j=null@45",
};

function sendAll(driver: TestDriver, lines: string): void {
  for (const line of lines.split("; ")) {
    const [topic, key, value, time] = line.split(" ") as [string, string, string, string];
    driver.topic(topic, texts).send({ key, value: value === "-" ? null : value, timestamp: Number(time) });
  }
}

function emitted(driver: TestDriver, topic: string): string {
  return driver
    .read(topic)
    .map(({ key, value, timestamp }) => `${key}=${value}@${timestamp}`)
    .join(" ");
}

test("joins with a versioned table use the row as of the record's timestamp, despite out-of-order updates", () => {
  const builder = new Builder();
  const rows = builder.table("t", { ...texts, store: "v", historyMs: 50 });
  const others = builder.table("q", texts);
  const records = builder.stream("s", texts);
  const startsWithA = (value: string): boolean => value.startsWith("a");
  const both = (one: string, other: string | null): string => `${one}+${other}`;
  rows.toStream().to("all");
  const filtered = rows.filter(startsWithA);
  filtered.toStream().to("filtered");
  rows
    .mapValues((value) => `${value}!`)
    .toStream()
    .to("mapped", texts);
  rows.filter(startsWithA, { store: "kept" }).toStream().to("kept");
  rows
    .groupBy((value) => [value.slice(0, 1), value], texts)
    .count()
    .toStream()
    .to("counts");
  rows.leftJoin(others, both).toStream().to("joined", texts);
  records.leftJoin(rows, both).to("met", texts);
  records.leftJoin(filtered, both).to("met-filtered", texts);
  const driver = drive(builder);
  sendAll(driver, input);
  for (const [topic, expected] of Object.entries(outputs)) assert.equal(emitted(driver, topic), expected, topic);
});

/** The keys and values of the buffer's changelog. */
const graceBuffer = `
00000000000000000a6b00000001 000000000000000a000000000000000000000001730000000000000000ffffffffffffffff0000000273310000000000000000
0000000000000000086b00000002 0000000000000008000000000000000100000001730000000000000000ffffffffffffffff0000000273320000000000000000
00000000000000000c6b00000003 000000000000000c000000000000000200000001730000000000000000ffffffffffffffff0000000273330000000000000000
0000000000000000166b00000004 0000000000000016000000000000000300000001730000000000000000ffffffffffffffff0000000273340000000000000000
0000000000000000086b00000002 -
00000000000000000a6b00000001 -
00000000000000000c6b00000003 -
0000000000000000166b00000005 0000000000000016000000000000000400000001730000000000000000ffffffffffffffff0000000273350000000000000000
00000000000000001e6a00000006 000000000000001e000000000000000500000001730000000000000000ffffffffffffffff0000000273360000000000000000
00000000000000002d6b00000007 000000000000002d000000000000000700000001730000000000000000ffffffffffffffff0000000273380000000000000000
0000000000000000166b00000004 -
0000000000000000166b00000005 -
00000000000000001e6a00000006 -
00000000000000005a6d00000008 000000000000005a000000000000000800000001730000000000000000ffffffffffffffff0000000273390000000000000000
00000000000000002d6b00000007 -`;

test("a stream-table join with a grace period buffers records, in the format of Kafka Streams", () => {
  const builder = new Builder();
  const rows = builder.table("t", { ...texts, store: "v", historyMs: 50 });
  const records = builder.stream("s", texts);
  const both = (one: string, other: string | null): string => `${one}+${other}`;
  records.leftJoin(rows, both, { graceMs: 10 }).to("met", texts);
  const filtered = rows.filter((value) => value.startsWith("a"));
  records.join(filtered, both, { name: "named", graceMs: 20 }).to("met-filtered", texts);
  assert.match(builder.describe(), /KSTREAM-LEFTJOIN-0000000003 \(stores: \[KSTREAM-LEFTJOIN-0000000003-Buffer, v\]\)/);
  assert.match(builder.describe(), /named \(stores: \[named-Buffer, v\]\)/);
  const driver = drive(builder);
  sendAll(
    driver,
    "t k a1 5; s k s1 10; s k s2 8; t k a2 9; s k s3 12; t k b3 11; s k s4 22; s k s5 22; t k a4 21; s j s6 30; s k s7 5; s k s8 45; s m s9 90",
  );
  const changelog = driver.read("app-KSTREAM-LEFTJOIN-0000000003-Buffer-changelog", { key: bytes, value: bytes });
  const hex = (value: Uint8Array | null): string => (value === null ? "-" : Buffer.from(value).toString("hex"));
  assert.equal(changelog.map(({ key, value }) => `\n${hex(key)} ${hex(value)}`).join(""), graceBuffer);
  assert.equal(
    emitted(driver, "met"),
    "k=s2+a1@8 k=s1+a2@10 k=s3+b3@12 k=s7+a1@5 k=s4+a4@22 k=s5+a4@22 j=s6+null@30 k=s8+a4@45",
  );
  assert.equal(emitted(driver, "met-filtered"), "k=s2+a1@8 k=s1+a2@10 k=s7+a1@5 k=s4+a4@22 k=s5+a4@22 k=s8+a4@45");
});

test("a stream-table join with a grace period is rejected if the table is not versioned", () => {
  const builder = new Builder();
  const rows = builder.table("t", texts);
  assert.throws(
    () => builder.stream("s", texts).join(rows, (one) => one, { graceMs: 1 }),
    (error) => KafkaError.is(error) && /not a versioned table: create it with \{ historyMs \}/.test(error.message),
  );
});

test("suppress on a versioned table is rejected", () => {
  const rows = new Builder().table("t", { ...texts, historyMs: 50 });
  assert.throws(
    () => rows.suppress({ forMs: 10 }),
    (error) => KafkaError.is(error) && /is a versioned table/.test(error.message),
  );
});
