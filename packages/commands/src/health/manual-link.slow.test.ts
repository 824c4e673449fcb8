/** The links of `samsa health` to the manual. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";
import { SimulatedCommands } from "../testing/simulated-commands.ts";
import { findConsoleUrl } from "./manual-link.ts";

test("samsa health links a finding to its row in the console's manual", async () => {
  await using node = await startNode({ console: true });
  await using kafka = new Kafka(node.clientOptions);
  await kafka.queue("mails").add("a job without a worker");
  const output = String((await callCommand({ brokers: node.bootstrapServers }, ["health"])).output);
  const link = `${node.consoleAddress}/manual/reference/problems.html#queue-without-workers`;
  assert(output.includes(`\n  See ${link}\n\n`), output);
  assert.match(await (await fetch(link)).text(), / id="queue-without-workers"/);
});

test("samsa health names the package's file if no node responds", () =>
  SimulatedCommands.run({ nodes: 1 }, async (cluster) => {
    cluster.kill(1);
    assert.match((await cluster.samsa("health")).output, /\n {2}See docs\/reference\/findings\.md\n\n$/);
    await cluster.start();
  }));

test("a console on all addresses is at its broker's host, and one on another machine's loopback is left out", () =>
  SimulatedCommands.run({ nodes: 1 }, async ({ kafka }) => {
    const find = (address: string, url: string) => {
      const servers = [{ name: "console", state: "idle", url, requiresLogin: false }] as const;
      return findConsoleUrl(kafka, { brokers: [{ id: 1, address, status: "up", servers }] });
    };
    assert.equal(await find("node-1:9092", "http://0.0.0.0:9080"), "http://node-1:9080");
    assert.equal(await find("[::1]:9092", "https://[::]:9080"), "https://[::1]:9080");
    assert.equal(await find("node-1:9092", "http://127.0.0.1:9080"), undefined);
  }));
