/** `samsa share-groups` with a real node: lag, members, and how groups are reset and deleted. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ topics: { jobs: 1 } });
  kafka = new Kafka({ brokers: node.bootstrapServers });
  const producer = kafka.producer();
  for (const value of ["a", "b", "c", "d"]) producer.send("jobs", { value });
  await producer.flush();
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

async function samsa(...args: string[]) {
  const ended = await callCommand({ brokers: node.bootstrapServers }, args);
  return { ...ended, output: ended.output.toString() };
}

test("samsa share-groups shows lag and members, and resets and deletes a group without members", async () => {
  // A group can have offsets before its first member joins.
  const reset = ["share-groups", "reset-offsets", "workers", "--topic", "jobs"];
  assert.match((await samsa(...reset, "--to-latest")).output, /workers +jobs +0 +4\n$/);
  assert.match((await samsa(...reset, "--to-offset", "3")).output, /workers +jobs +0 +3\n$/);
  await samsa(...reset, "--to-earliest", "--execute");
  const consumer = kafka.shareConsumer({ group: "workers", topics: "jobs", value: text });
  for await (const record of consumer) {
    if (record.value !== "c") continue;
    record.accept();
    break;
  }
  await consumer.flush();
  assert.deepEqual((await samsa("share-groups")).output.split("\n").slice(0, 2), [
    "GROUP    STATE   LAG",
    "workers  Stable    1",
  ]);
  const described = await samsa("share-groups", "describe", "workers");
  assert.deepEqual(described, await samsa("share-groups", "--describe", "--group", "workers"));
  assert.match(described.output, /^GROUP {4}TOPIC {2}PARTITION {2}START-OFFSET {2}LAG\nworkers {2}jobs +0 +\d +1\n$/);
  const { output } = await samsa("share-groups", "describe", "workers", "--members", "--json");
  const [member] = JSON.parse(output) as { partitions: unknown }[];
  assert.deepEqual(member?.partitions, [{ topic: "jobs", partition: 0 }]);
  assert.match((await samsa(...reset, "--to-earliest", "--execute")).stderr, /^Group workers has members/);
  await consumer.close();
  const [group] = JSON.parse((await samsa("groups", "--json")).output) as { type: string; lag: number }[];
  assert.deepEqual([group?.type, group?.lag], ["share", 1]);
  assert.match((await samsa("groups", "describe", "workers")).stderr, /is a share group: use samsa share-groups/);
  const forgotten = await samsa("share-groups", "delete-offsets", "workers", "--topic", "jobs");
  assert.equal(forgotten.output, "TOPIC  STATUS\njobs   deleted\n");
  assert.equal((await samsa("share-groups", "delete", "workers")).output, "Deleted share group workers.\n");
  assert.equal((await samsa("share-groups", "list")).output, "");
});

test("samsa share-groups rejects invalid arguments with a one-line error", async () => {
  for (const [args, sentence] of [
    [["describe"], /^Missing argument\. Usage: samsa share-groups describe NAME$/],
    [["describe", "nobody"], /^Share group nobody does not exist\.$/],
    [["reset-offsets", "workers", "--all-topics"], /^Specify exactly one of --to-earliest, .* and --from-file\.$/],
    [["delete-offsets", "workers"], /^Share group workers does not exist\.$/],
  ] as const) {
    const { code, stderr } = await samsa("share-groups", ...args);
    assert.equal(code, 1);
    assert.match(stderr, sentence);
  }
});
