/** `samsa groups` and the metrics show a member that has never committed, and unread records that are deleted. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka, silentLogger } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ topics: { mails: 2, old: 1 }, console: true });
  kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  const producer = kafka.producer();
  for (const topic of ["mails", "old"])
    for (let count = 0; count < 100; count++) void producer.send(topic, { value: "x", partition: 0 });
  await producer.flush();
  const admin = kafka.admin();
  await admin.groups.alterOffsets("stopped", [{ topic: "old", partition: 0, offset: 10 }]);
  await admin.records.delete([{ topic: "old", partition: 0, offset: 100 }]);
  for (const protocol of ["classic", "consumer"] as const) {
    const consumer = kafka.consumer({
      group: protocol,
      topics: "mails",
      from: "earliest",
      protocol,
      autoCommit: false,
    });
    await consumer[Symbol.asyncIterator]().next();
  }
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

async function groups(...args: readonly string[]): Promise<{ stdout: string; stderr: string }> {
  const { code, output, stderr } = await callCommand({ brokers: node.bootstrapServers }, ["groups", ...args]);
  assert.equal(code, 0);
  return { stdout: output.toString(), stderr };
}

const noOffset =
  "Group classic: No offset is committed in mails-0, so up to 100 records are unread and not in the lag.";
const deleted = "Group stopped: 90 of the unread records in old-0 are deleted, but count in the lag.";

test("samsa groups shows no lag of 0 for a member without an offset, and keeps the meaning of lag in JSON", async () => {
  const { stdout, stderr } = await groups();
  assert.match(stdout, /^classic +classic +Stable +- /m);
  assert.match(stdout, /^stopped +classic +Empty +90 /m);
  for (const line of [noOffset, deleted]) assert(stderr.includes(line), stderr);
  const [first] = JSON.parse((await groups("--json")).stdout);
  assert.deepEqual([first.lag, first.gaps], [0, [{ topic: "mails", partition: 0, kind: "no-offset", records: 100 }]]);
});

test("samsa groups describe says that a partition has no offset, and that unread records are deleted", async () => {
  const { stderr } = await groups("describe", "classic", "stopped");
  const { stdout } = await groups("describe", "classic", "stopped", "--json");
  assert.deepEqual(stderr.trim().split("\n"), [noOffset, deleted]);
  const shown = JSON.parse(stdout).map(({ lag, gap }: { lag: number; gap?: object }) => [lag, gap]);
  assert.deepEqual(shown, [
    [null, { kind: "no-offset", records: 100 }],
    [null, undefined],
    [90, { kind: "deleted", records: 90 }],
  ]);
});

test("the metrics have the backlog of both protocols' members without an offset, and the deleted records", async () => {
  const page = await (await fetch(node.metricsAddress ?? "")).text();
  assert.deepEqual(page.match(/^(samsa_consumergroup|kafka_consumergroup_lag).*/gm)?.sort(), [
    'kafka_consumergroup_lag{consumergroup="stopped",topic="old",partition="0"} 90',
    'samsa_consumergroup_backlog_without_offset{consumergroup="classic",topic="mails",partition="0"} 100',
    'samsa_consumergroup_backlog_without_offset{consumergroup="classic",topic="mails",partition="1"} 0',
    'samsa_consumergroup_backlog_without_offset{consumergroup="consumer",topic="mails",partition="0"} 100',
    'samsa_consumergroup_backlog_without_offset{consumergroup="consumer",topic="mails",partition="1"} 0',
    'samsa_consumergroup_deleted_records{consumergroup="stopped",topic="old",partition="0"} 90',
  ]);
});
