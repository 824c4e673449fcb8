/** `samsa consume` as a process that gets signals, and whose output is slow or fails. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { waitUntil } from "@samsa/connect/testing";
import { silentLogger } from "@samsa/env";
import { startNode } from "../start/start-node.ts";

const main = join(import.meta.dirname, "../main.ts");

test("samsa consume --group commits and leaves its group on SIGTERM, and exits with 143", async (context) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", [{ value: "first" }]);
  const options = ["--group", "g", "--from-beginning", "--bootstrap-server", node.bootstrapServers];
  const consume = spawn(process.execPath, [main, "consume", "orders", ...options]);
  context.after(() => consume.kill("SIGKILL"));
  await once(consume.stdout, "data");
  consume.kill("SIGTERM");
  assert.deepEqual(await once(consume, "exit"), [143, null]);
  assert.partialDeepStrictEqual(await kafka.admin().groups.describe(["g"]), [{ state: "Empty" }]);
  assert.partialDeepStrictEqual(await kafka.admin().groups.offsets("g"), [{ offset: 1 }]);
});

test("samsa consume waits for a slow reader, without committing ahead of it or reaching --timeout-ms", async (context) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", Array(100).fill({ value: "x".repeat(99_999) }));
  const options = ["--group", "g", "--from-beginning", "--until-end", "--timeout-ms", "3000"];
  const consume = spawn(process.execPath, [
    main,
    "consume",
    "orders",
    ...options,
    "--bootstrap-server",
    node.bootstrapServers,
  ]);
  context.after(() => consume.kill("SIGKILL"));
  const committed = async () => (await kafka.admin().groups.offsets("g"))[0]?.offset ?? 0;
  await waitUntil(kafka, async () => (await committed()) > 0);
  assert.ok((await committed()) < 20);
  assert.equal((await text(consume.stdout)).length, 10_000_000);
});

test("samsa consume fails without committing a record if its output file is full", {
  skip: !existsSync("/bin/sh"),
}, async (context) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", [{ value: "x".repeat(10_000) }]);
  await using folder = await mkdtempDisposable(join(tmpdir(), "samsa-consume-"));
  const options = [
    "--group",
    "g",
    "--from-beginning",
    "--max-messages",
    "1",
    "--bootstrap-server",
    node.bootstrapServers,
  ];
  const limited = ["-c", 'ulimit -f 1; exec "$@" > output', "sh", process.execPath];
  const consume = spawn("/bin/sh", [...limited, main, "consume", "orders", ...options], { cwd: folder.path });
  context.after(() => consume.kill("SIGKILL"));
  const [stderr, [code]] = await Promise.all([text(consume.stderr), once(consume, "exit")]);
  assert.match(stderr, /The output cannot be written: EFBIG/);
  assert.equal(code, 1);
  assert.partialDeepStrictEqual(await kafka.admin().groups.offsets("g"), [{ offset: 0 }]);
});

test("samsa consume delivers every committed record to a slow reader before it fails at a bad record", {
  skip: !existsSync("/bin/sh"),
}, async (context) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", [...Array(5000).fill({ value: "12345678" }), { value: "bad" }]);
  const options = ["--group", "g", "--from-beginning", "--value", "int64", "--bootstrap-server", node.bootstrapServers];
  // The reader starts with the first input. A pipe of the shell holds less than the 100 KB of output.
  const piped = ["-c", 'exec 3<&0; "$@" | { read line <&3; wc -l; }', "sh", process.execPath];
  const consume = spawn("/bin/sh", [...piped, main, "consume", "orders", ...options]);
  context.after(() => consume.stdin.destroy());
  await waitUntil(kafka, async () => ((await kafka.admin().groups.offsets("g"))[0]?.offset ?? 0) > 0);
  consume.stdin.end();
  assert.equal(Number(await text(consume.stdout)), 5000);
});

test("samsa consume leaves its group when its pipe is closed, without committing the unread records", async (context) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", Array(1000).fill({ value: "x".repeat(999) }));
  const options = ["--group", "g", "--from-beginning", "--bootstrap-server", node.bootstrapServers];
  const consume = spawn(process.execPath, [main, "consume", "orders", ...options]);
  context.after(() => consume.kill("SIGKILL"));
  await once(consume.stdout, "readable");
  consume.stdout.destroy();
  assert.deepEqual(await once(consume, "exit"), [0, null]);
  assert.partialDeepStrictEqual(await kafka.admin().groups.describe(["g"]), [{ state: "Empty" }]);
  assert.partialDeepStrictEqual(await kafka.admin().groups.offsets("g"), [{ offset: 0 }]);
});
