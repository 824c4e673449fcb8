/** The settings of Kafka's producer that `samsa produce` uses. */
import assert from "node:assert/strict";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

const node = await startNode({ topics: { orders: 1, large: 1, keyed: 1, segments: 1, typed: 3 } });
const folder = await mkdtempDisposable(join(tmpdir(), "samsa-produce-"));
after(() => node.stop().finally(() => folder.remove()));
const samsa = (args: readonly string[], input = "") => callCommand({ brokers: node.bootstrapServers, input }, args);

async function configFile(text: string): Promise<readonly string[]> {
  const file = join(folder.path, "client.properties");
  await writeFile(file, text);
  return ["--command-config", file];
}

await samsa(["configs", "alter", "topic", "orders", "max.message.bytes=1000"]);
await samsa(["produce", "orders"], "first");
const line = "a".repeat(5000);

test("samsa produce takes compression.type from --command-config, unless an option has it", async () => {
  const compressed = ["produce", "orders", ...(await configFile("compression.type=gzip \n"))];
  assert.equal((await samsa(compressed, line)).stderr, "");
  assert.equal((await samsa([...compressed, "--compression-codec", "none"], line)).code, 1);
});

test("samsa produce takes acks from --command-config, unless --command-property has it", async () => {
  const unacknowledged = ["produce", "orders", ...(await configFile("acks=0\n"))];
  assert.equal((await samsa(unacknowledged, line)).code, 0);
  assert.equal((await samsa([...unacknowledged, "--command-property", "acks=all"], line)).code, 1);
});

test("samsa produce warns of an unknown value in --command-config, and refuses it in --command-property", async () => {
  const { code, stderr } = await samsa(["produce", "orders", ...(await configFile("compression.type=producer"))], "a");
  assert.deepEqual([code, /^compression\.type in --command-config is not used: expected /.test(stderr)], [0, true]);
  for (const pair of ["compression.type=producer", "acks=constructor", "linger.ms=soon"])
    assert.match((await samsa(["produce", "orders", "--command-property", pair], "a")).stderr, /=\w+: expected /);
});

test("samsa produce warns of the keys of --command-property that it does not use, without their values", async () => {
  const pairs = ["ssl.key.password=secret", "client.id=shop", "acks=1", "linger.ms=0"];
  const args = pairs.flatMap((pair) => ["--producer-property", pair]);
  const { code, stderr } = await samsa(["produce", "orders", ...args], "a");
  assert.deepEqual([code, /^--command-property ssl\.key\.password is not used\. .*$/.test(stderr)], [0, true]);
  assert.doesNotMatch(stderr, /secret/);
});

test("with max.request.size, samsa produce sends a record of more than 1 MiB", async () => {
  await samsa(["configs", "alter", "topic", "large", "max.message.bytes=2000000"]);
  const args = ["produce", "large", "--command-property", "max.request.size=2000000"];
  assert.equal((await samsa(args, "a".repeat(1_100_000))).stderr, "");
});

test("samsa produce --key gives all records the key, and a blank line without a separator is skipped", async () => {
  await samsa(["produce", "keyed", "--key", "anna"], "a book\na lamp\n");
  assert.equal((await samsa(["produce", "keyed", "--property", "parse.key=true"], "ben\ta pen\n\n")).code, 0);
  const { output } = await samsa(["consume", "keyed", "--from-beginning", "--until-end", "--key", "text"]);
  assert.equal(output.toString(), "anna\ta book\nanna\ta lamp\nben\ta pen\n");
  const both = await samsa(["produce", "keyed", "--key", "anna", "--property", "parse.key=true"], "a\tb");
  assert.match(both.stderr, /cannot be combined/);
});

test("samsa produce sends input with carriage returns and no line feed as one record, with a warning", async () => {
  assert.match((await samsa(["produce", "segments"], "MSH|1\rPID|2")).stderr, /carriage returns/);
  const { output } = await samsa(["consume", "segments", "--tail"]);
  assert.equal(output.toString(), "MSH|1\rPID|2\n");
});

test("samsa produce warns once of blank lines after JSON, but not after text", async () => {
  assert.match((await samsa(["produce", "segments"], "{}\r\n\r\n\r\n")).stderr, /^Warning: line 2 is blank[^:]*$/);
  assert.equal((await samsa(["produce", "segments"], "a\n\n")).stderr, "");
});

test("samsa produce warns once of lines that differ from the topic's JSON objects, and sends them", async () => {
  const produce = async (input: string, ...args: string[]) =>
    (await samsa(["produce", "typed", ...args], input)).stderr;
  const orders = '{"cents":1}\n'.repeat(6);
  assert.equal(await produce(orders), "");
  assert.equal(await produce('anna\t{"cents":2}', "--property", "parse.key=true"), "");
  assert.equal(await produce('{"cents":"3"}', "--no-registry"), "");
  await produce(orders, "--key", "anna");
  assert.match(await produce(`${orders}test\ntest`), /^Warning: consumers may fail on line 7\. [^:]* is not\.$/);
  assert.match((await samsa(["consume", "typed", "--from-beginning", "--until-end"])).stderr, /total of 22 /);
});
