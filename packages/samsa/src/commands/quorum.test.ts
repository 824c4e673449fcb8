/** `samsa quorum` with a node that is the only controller. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { callCommand } from "@samsa/commands/testing";
import { allClusterCommands } from "../cluster-commands.ts";
import { type RunningNode, startNode } from "../start/start-node.ts";

let node: RunningNode;
const directory = mkdtempSync(join(tmpdir(), "samsa-quorum-"));
before(async () => {
  node = await startNode({ directory: join(directory, "data") });
});
after(async () => {
  await node.stop();
  rmSync(directory, { recursive: true });
});

async function quorum(...args: string[]) {
  const call = { brokers: node.bootstrapServers };
  const { code, output, stderr } = await callCommand(call, ["quorum", ...args], allClusterCommands);
  return { code, output: output.toString(), stderr };
}

test("samsa quorum describes the controllers", async () => {
  assert.match((await quorum("describe", "--status")).output, /^LeaderId: +1$/m);
  assert.match((await quorum("describe", "--replication")).output, /Leader\n$/);
});

test("samsa quorum remove-controller fails for a controller that is not a voter", async () => {
  assert.deepEqual(await quorum("remove-controller", "7"), {
    code: 1,
    output: "",
    stderr: "Controller 7 is not a voter; the voters are: 1.",
  });
});

test("samsa quorum add-controller reads the voter's id, endpoints and directory id from its configuration and data", async () => {
  const file = join(directory, "server.properties");
  const settings = (data: string) =>
    `node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://127.0.0.1:9093\ncontroller.listener.names=CONTROLLER\nlog.dirs=${join(directory, data)}\n`;
  writeFileSync(file, settings("data"));
  const { output } = await quorum("add-controller", file, "--dry-run");
  assert.match(output, /^DRY RUN of adding controller 1 with directory id \S{22} and endpoints: CONTROLLER:\/\/127/);
  writeFileSync(file, settings("elsewhere"));
  const { stderr } = await quorum("add-controller", file, "--dry-run");
  assert.match(stderr, /elsewhere has no meta\.properties with a directory\.id/);
});
