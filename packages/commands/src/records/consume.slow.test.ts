/** The settings of Kafka's consumers and formatters that decide what `samsa consume` prints and commits. */
import assert from "node:assert/strict";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

const node = await startNode({
  topics: { orders: 1, payments: 1, counts: 1 },
  properties: {
    "group.initial.rebalance.delay.ms": "0",
    "offsets.topic.num.partitions": "1",
    "transaction.state.log.num.partitions": "1",
  },
});
const kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
after(() => kafka.close().finally(() => node.stop()));
await kafka.producer().send("orders", [{ value: "a" }, { value: "b" }]);

async function consume(...args: readonly string[]) {
  const ended = await callCommand({ brokers: node.bootstrapServers }, ["consume", ...args]);
  return { ...ended, output: ended.output.toString() };
}

test("with enable.auto.commit=false, samsa consume leaves the offsets of its group as they are", async () => {
  const args = ["orders", "--group", "peek", "--from-beginning", "--command-property", "enable.auto.commit=false"];
  assert.equal((await consume(...args, "--max-messages", "1")).output, "a\n");
  assert.equal((await consume(...args, "--until-end")).output, "a\nb\n");
  assert.deepEqual(await kafka.admin().groups.offsets("peek"), []);
});

test("samsa consume takes consumer settings from --command-config, and warns that group.id is not used", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "samsa-consume-"));
  const file = join(folder.path, "client.properties");
  await writeFile(file, "isolation.level=read_committed \nauto.offset.reset=earliest\ngroup.id=shop\n");
  const aborted = kafka.producer({ transactionalId: "payer" }).transaction(async (transaction) => {
    await transaction.send("payments", { value: "aborted" });
    throw new Error("declined");
  });
  await assert.rejects(aborted, /declined/);
  await kafka.producer().send("payments", { value: "paid" });
  const args = ["payments", "--command-config", file, "--max-messages", "1", "--timeout-ms", "5000"];
  const { output, stderr } = await consume(...args);
  assert.equal(output, "paid\n");
  assert.match(stderr, /group\.id .* is not used\. To join that group, add --group shop/);
  assert.equal((await consume(...args, "--isolation-level", "read_uncommitted")).output, "aborted\n");
});

test("samsa consume refuses a consumer setting with an unknown value in --command-property", async () => {
  const stderrOf = async (...args: string[]) => (await consume(...args, "--until-end")).stderr;
  for (const pair of ["isolation.level=committed", "enable.auto.commit=no", "auto.offset.reset=first"])
    assert.match(await stderrOf("orders", "--group", "g", "--command-property", pair), /: expected /);
});

test("samsa consume warns of the options and settings that it does not use, and prints the records", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "samsa-consume-"));
  const file = join(folder.path, "client.properties");
  await writeFile(file, "isolation.level=\nauto.offset.reset=smallest\n");
  const args = ["--include", "orders", "--partition", "0", "--command-config", file, "--until-end"];
  const { code, output, stderr } = await consume(...args, "--command-property", "fetch.min.bytes=1");
  assert.deepEqual([code, output], [0, "a\nb\n"]);
  for (const unused of ["--partition", "isolation.level", "fetch.min.bytes"])
    assert.match(stderr, new RegExp(`${unused} .*not used`));
});

test("auto.offset.reset in --command-config does not change where samsa consume --partition starts", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "samsa-consume-"));
  const file = join(folder.path, "client.properties");
  await writeFile(file, "auto.offset.reset=latest\n");
  const { output } = await consume("orders", "--partition", "0", "--command-config", file, "--until-end");
  assert.equal(output, "a\nb\n");
});

test("auto.offset.reset=by_duration starts samsa consume at the first record of that period", async () => {
  await kafka.admin().topics.create([{ name: "recent", partitions: 1 }]);
  await kafka.producer().send("recent", [{ value: "old", timestamp: Date.now() - 7_200_000 }, { value: "new" }]);
  const setting = ["--command-property", "auto.offset.reset=by_duration:PT1H"];
  assert.equal((await consume("recent", ...setting, "--until-end")).output, "new\n");
});

test("a key with the formatter property key.deserializer for numbers is not decoded by a schema", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  registry.add("other-value", '"string"');
  // The bytes are also the string "ab" with the schema 1.
  await kafka.producer().send("counts", { key: Buffer.from("0000000001046162", "hex"), value: "v" });
  const args = ["counts", "--from-beginning", "--until-end", "--registry", `http://127.0.0.1:${port}`];
  const properties = ["print.key=true", "key.deserializer=org.apache.kafka.common.serialization.LongDeserializer"];
  args.push(...properties.flatMap((pair) => ["--property", pair]));
  assert.equal((await consume(...args)).output, "17064290\tv\n");
  assert.match((await consume(...args, "--json")).output, /"key":17064290,/);
});

test("samsa consume --json does not guess a number if the formatter has a deserializer for that part", async () => {
  await kafka.admin().topics.create([{ name: "typed", partitions: 1 }]);
  const half = Buffer.from("3f000000", "hex");
  await kafka.producer().send("typed", { key: half, value: half, headers: { ratio: half, trace: "abc" } });
  const classes = Object.entries({ key: "String", value: "ByteArray", headers: "Float" }).map(
    ([part, name]) => `--property=${part}.deserializer=org.apache.kafka.common.serialization.${name}Deserializer`,
  );
  const { output } = await consume("typed", "--from-beginning", "--until-end", "--json", ...classes);
  const { key, value, headers } = JSON.parse(output);
  assert.deepEqual([key, value, headers[0].value, headers[1].value], ["?\0\0\0", "?\0\0\0", 0.5, "abc"]);
});
