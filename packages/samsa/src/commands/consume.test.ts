/** `samsa consume` as a process that gets signals. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startNode } from "../start/start-node.ts";

test("samsa consume --group commits and leaves its group on SIGTERM, and exits with 143", async (context) => {
  await using node = await startNode({ properties: { "group.initial.rebalance.delay.ms": "0" } });
  await using kafka = new Kafka({ ...node.clientOptions, logger: silentLogger });
  await kafka.admin().topics.create([{ name: "orders", partitions: 1 }]);
  await kafka.producer().send("orders", [{ value: "first" }]);
  const options = ["--group", "g", "--from-beginning", "--bootstrap-server", node.bootstrapServers];
  const consume = spawn(process.execPath, [join(import.meta.dirname, "../main.ts"), "consume", "orders", ...options]);
  context.after(() => consume.kill("SIGKILL"));
  await once(consume.stdout, "data");
  consume.kill("SIGTERM");
  assert.deepEqual(await once(consume, "exit"), [143, null]);
  assert.partialDeepStrictEqual(await kafka.admin().groups.describe(["g"]), [{ state: "Empty" }]);
  assert.partialDeepStrictEqual(await kafka.admin().groups.offsets("g"), [{ offset: 1 }]);
});
