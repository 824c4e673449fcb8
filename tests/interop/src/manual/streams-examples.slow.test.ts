/** Compiles and runs the applications of the manual that need input or a signal. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { int64, json, Kafka, text } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { type Daemon, run, startDaemon } from "../processes.ts";
import { compileExamples } from "./compiled-examples.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-examples-"));
let node: RunningNode;
let kafka: Kafka;
const files: string[] = [];
const started: Daemon[] = [];

before(async () => {
  node = await startNode({
    topics: { lines: 2, "word-counts": 2, customers: 2, orders: 2, turnover: 1 },
    properties: { "group.streams.initial.rebalance.delay.ms": "0", "group.streams.assignment.interval.ms": "0" },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers });
  const programs = await compileExamples(["docs/develop/streams-examples.md"], node.bootstrapServers, directory);
  files.push(...programs.map(({ path }) => path));
  assert.equal(files.length, 3);
});

after(async () => {
  for (const application of started) await application.end("SIGKILL");
  await kafka?.close();
  await node?.stop();
  rmSync(directory, { recursive: true, force: true });
});

function start(file: string | undefined): Daemon {
  const application = startDaemon(process.execPath, [file ?? ""], { cwd: directory });
  started.push(application);
  return application;
}

test("the word count example of the streams manual works", async () => {
  const application = start(files[0]);
  await using producer = kafka.producer();
  for (const value of ["the cat", "The dog and the bird"]) await producer.send("lines", { key: "book", value });
  await using consumer = kafka.consumer({ topics: "word-counts", from: "earliest", key: text, value: int64 });
  for await (const { key, value } of consumer) if (key === "the" && value === 3) break;
  assert.equal(await application.end("SIGTERM"), 0, application.output());
});

test("the customer join example of the streams manual works", async () => {
  const application = start(files[1]);
  await using producer = kafka.producer({ key: text, value: json() });
  // All orders have the same key, so that they stay in order: a later one would close the window before earlier ones
  // arrive.
  const order = (cents: number, timestamp: number) =>
    producer.send("orders", { key: "shop", value: { customer: "alice", cents }, timestamp });
  const minute = Math.floor(Date.now() / 60_000 - 60) * 60_000;
  // Joins use timestamps: an order only finds a customer record that is not newer.
  await producer.send("customers", { key: "alice", value: { city: "Rome" }, timestamp: minute });
  await order(500, minute);
  await order(300, minute + 59_000);
  await order(100, minute + 80_000);
  await using consumer = kafka.consumer({ topics: "turnover", from: "earliest", key: text, value: json() });
  for await (const { key, value } of consumer) {
    assert.deepEqual([key, value], ["Rome", { cents: 800, minute: new Date(minute).toISOString() }]);
    break;
  }
  assert.equal(await application.end("SIGTERM"), 0, application.output());
});

test("the account example of the streams manual works", async () => {
  const { stdout } = await run(process.execPath, [files[2] ?? ""], { cwd: directory, timeoutMs: 30_000 });
  assert.match(stdout.toString(), /only 500 cents are left\n\{ cents: 500 \}/);
});

test("the program of the event sourcing guide reads its own write, hands a job over and ends at Ctrl-C", async () => {
  await using own = await startNode();
  const pages = ["docs/develop/event-sourcing.md"];
  const [program] = await compileExamples(pages, own.bootstrapServers, join(directory, "guide"));
  assert(program?.output);
  const application = start(program.path);
  await application.printed(new RegExp(program.output), 120_000);
  await using client = new Kafka({ brokers: own.bootstrapServers });
  await client.admin().groups.caughtUp("notify");
  assert.equal((await client.queue("notices").counts()).pending, 1);
  assert.equal(await application.end("SIGINT"), 0, application.output());
});
