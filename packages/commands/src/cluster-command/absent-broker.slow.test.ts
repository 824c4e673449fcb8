/**
 * One of two brokers is unreachable, and the cluster has not noticed yet: commands soon show the other broker's
 * results, and an error for the missing ones.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

/** A broker may delay the response by a fifteenth of this. */
const timeoutMs = 3000;

let first: RunningNode;
let second: RunningNode;
/** Accepts connections instead of the second broker, and never responds. */
let silent: Server;
const accepted = new Set<Socket>();
const directory = mkdtempSync(join(tmpdir(), "samsa-absent-"));

before(async () => {
  silent = createServer((socket) => void accepted.add(socket)).listen(0, "127.0.0.1");
  await once(silent, "listening");
  first = await startNode({ logger: silentLogger, properties: { "offsets.topic.num.partitions": "1" } });
  await using kafka = new Kafka({ brokers: first.bootstrapServers });
  const admin = kafka.admin();
  const { clusterId } = await admin.cluster.describe();
  const ids = `cluster.id=${clusterId}\nnode.id=2\ndirectory.id=IV1MIkxgTTGZqEoyYw3rmQ\n`;
  writeFileSync(join(directory, "meta.properties"), `version=1\n${ids}`);
  // The partitions of the internal topic are on the first broker, so the coordinator responds.
  const [made] = await admin.groups.alterOffsets("billing", [{ topic: "paid", partition: 0, offset: 0 }]);
  assert.equal(made?.error?.code, "UNKNOWN_TOPIC_OR_PARTITION");
  second = await startNode({
    directory,
    logger: silentLogger,
    properties: {
      "node.id": "2",
      "process.roles": "broker",
      listeners: "PLAINTEXT://127.0.0.1:0",
      "advertised.listeners": `PLAINTEXT://127.0.0.1:${(silent.address() as AddressInfo).port}`,
      "controller.quorum.voters": `1@127.0.0.1:${first.controllerPort}`,
    },
  });
  const [orders] = await admin.topics.create([{ name: "orders", assignments: [[1], [2]] }]);
  assert.equal(orders?.error, undefined);
  await kafka.producer().send("orders", { value: "a book", partition: 0 });
  const offsets = [0, 1].map((partition) => ({ topic: "orders", partition, offset: 0 }));
  for (const { error } of await admin.groups.alterOffsets("billing", offsets)) assert.equal(error, undefined);
});

after(async () => {
  for (const socket of accepted) socket.destroy();
  silent.close();
  await second?.stop();
  await first?.stop();
  rmSync(directory, { recursive: true });
});

/** Must finish in a second or two, although the timeout is thirty. */
async function samsa(...args: string[]) {
  const startedMs = performance.now();
  const options = { brokers: first.bootstrapServers };
  const { code, output, stderr } = await callCommand(options, [...args, "--timeout", String(timeoutMs)]);
  assert(performance.now() - startedMs < timeoutMs, `${args.join(" ")} waits for all of its time`);
  return { code, output: output.toString(), stderr };
}

const reason = /^broker 2 is unavailable: 127\.0\.0\.1:\d+ did not respond in \d+ ms$/m;

test("with a broker down, samsa offsets and samsa groups describe print partial results, as a table and as JSON", async () => {
  const offsets = await samsa("offsets", "orders");
  assert.equal(offsets.code, 1);
  assert.match(offsets.stderr, reason);
  assert.match(offsets.output, /orders +0 +0 +1 +1\norders +1 +unknown +unknown +unknown\n$/);
  const described = await samsa("groups", "describe", "billing");
  assert.equal(described.code, 1);
  assert.match(described.output, /orders +0 +0 +1 +1 .*\nbilling +orders +1 +0 +unknown +unknown +unknown /);
  const { output } = await samsa("groups", "describe", "billing", "--json");
  const positions = JSON.parse(output) as { lag: number | null; error?: { code: string } }[];
  assert.deepEqual(
    positions.map(({ lag, error }) => [lag, error?.code]),
    [
      [1, undefined],
      [null, "TIMED_OUT"],
    ],
  );
});

test("with a broker down, listing commands omit that broker's data and exit with code 1", async () => {
  for (const args of [
    ["groups"],
    ["groups", "list"],
    ["transactions"],
    ["log-dirs"],
    ["configs", "describe", "broker"],
  ]) {
    const { code, stderr } = await samsa(...args);
    assert.deepEqual([code, args], [1, args]);
    assert.match(stderr, reason);
  }
  assert.match((await samsa("groups")).output, /^billing +\S+ +Empty +unknown +unknown$/m);
  const listed = JSON.parse((await samsa("groups", "list", "--json")).output) as { groupId?: string; error?: object }[];
  assert.deepEqual(
    listed.map(({ groupId, error }) => groupId ?? typeof error),
    ["billing", "object"],
  );
});

test("with a broker down, samsa delete-records still deletes records on the reachable broker and exits with code 1", async () => {
  const { code, output, stderr } = await samsa("delete-records", "orders:0:1", "orders:1:1");
  assert.deepEqual([code, output], [1, "TOPIC   PARTITION  LOW-WATERMARK\norders          0              1\n"]);
  assert.match(stderr, reason);
});

test("samsa reassign moves partitions off an offline broker and throttles only online brokers", async () => {
  const file = join(directory, "away.json");
  writeFileSync(file, '{"version": 1, "partitions": [{"topic": "orders", "partition": 1, "replicas": [1]}]}');
  const begun = await samsa("reassign", "execute", "--reassignment-json-file", file, "--throttle", "1000000");
  assert.match(begun.output, /^Successfully started partition reassignments for orders-1$/m);
  assert.equal(begun.code, 0);
  const throttles = async () => {
    const { output } = await samsa("configs", "describe", "topic", "orders", "--json");
    return (JSON.parse(output) as { name: string; value: string }[]).map(({ name, value }) => `${name}=${value}`);
  };
  assert.deepEqual(await throttles(), [
    "follower.replication.throttled.replicas=1:1",
    "leader.replication.throttled.replicas=",
  ]);
  assert.match((await samsa("reassign", "cancel")).output, /^Cancelled the reassignment of 1 partition\.$/m);
  assert.deepEqual(await throttles(), []);
});

test("samsa consume reports that the records of partitions without a leader are missing", async () => {
  await samsa("transactions", "describe", "billing");
  await using kafka = new Kafka({ brokers: first.bootstrapServers });
  await kafka.producer().send("orders", { value: "another book", partition: 0 });
  await second.stop();
  const read = ["consume", "orders", "--from-beginning", "--timeout-ms", "300"];
  const consumed = await callCommand({ brokers: first.bootstrapServers }, read);
  assert.deepEqual([consumed.code, consumed.output.toString()], [1, "another book\n"]);
  assert.match(consumed.stderr, /^orders-1 has no leader, so its records are missing from the output\.$/m);
  const matched = await callCommand({ brokers: first.bootstrapServers }, [
    "consume",
    "--include",
    "ord.*",
    "--timeout-ms",
    "50",
  ]);
  assert.match(matched.stderr, /^orders-1 has no leader/m);
  const { code, stderr } = await samsa("transactions");
  assert.equal(code, 1);
  assert.match(stderr, /^__transaction_state has no leader for its partitions? \d+.*, so the result is incomplete$/);
});
