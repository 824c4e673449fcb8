/** Which of two clusters a command uses, and which of several named things it changes. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { callCommand } from "../testing/call-command.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-address-"));
const file = join(directory, "staging.properties");
let local: RunningNode;
let staging: RunningNode;

before(async () => {
  [local, staging] = await Promise.all([startNode({ topics: { local: 1 } }), startNode({ topics: { staging: 1 } })]);
  writeFileSync(file, `bootstrap.servers = ${staging.bootstrapServers} \r\n`);
});

after(async () => {
  await Promise.all([local?.stop(), staging?.stop()]);
  rmSync(directory, { recursive: true });
});

async function samsa([address, config = ""]: readonly string[], line: string, ...more: string[]) {
  Object.assign(process.env, { SAMSA_BOOTSTRAP_SERVER: address, SAMSA_COMMAND_CONFIG: config });
  const result = await callCommand({}, [...line.split(" "), ...more]);
  return { ...result, output: result.output.toString() };
}

test("SAMSA_COMMAND_CONFIG alone names the cluster, and --bootstrap-server overrides both variables", async () => {
  assert.deepEqual(await samsa(["", file], "topics list"), { code: 0, output: "staging\n", stderr: "" });
  const overridden = await samsa(
    [staging.bootstrapServers, file],
    `topics --bootstrap-server ${local.bootstrapServers} list`,
  );
  assert.deepEqual(overridden, { code: 0, output: "local\n", stderr: "" });
});

test("--command-config alone names the cluster, also as a pipe", async () => {
  const listed = { code: 0, output: "staging\n", stderr: "" };
  assert.deepEqual(await samsa([""], "topics list --command-config", file), listed);
  const pipe = join(directory, "pipe");
  execFileSync("mkfifo", [pipe]);
  spawn("cp", [file, pipe], { timeout: 60_000 });
  assert.deepEqual(await samsa([""], "topics list --command-config", pipe), listed);
});

test("a command is refused if the variable names another cluster than its file", async () => {
  for (const line of [
    "health",
    "topics delete local",
    "delete-records local:0:-1",
    "produce local",
    "schemas delete local",
    "backup nowhere",
  ]) {
    const { code, stderr } = await samsa([local.bootstrapServers], line, "--command-config", file);
    assert.equal(code, 1, line);
    assert.match(stderr, /which is another cluster/, line);
  }
  const { code, output, stderr } = await samsa([local.bootstrapServers, file], "topics list");
  assert.deepEqual([code, output], [0, "local\n"]);
  assert.match(stderr, /^Warning: .*staging\.properties has bootstrap\.servers=/);
});

test("a change is refused if the file's cluster has the same id, as two containers have, but other topics", async () => {
  const [first, second, config] = [join(directory, "a"), join(directory, "b"), join(directory, "twin.properties")];
  await (await startNode({ directory: first })).stop();
  cpSync(first, second, { recursive: true });
  await using used = await startNode({ directory: first, topics: { orders: 1 } });
  await using twin = await startNode({ directory: second, topics: { orders: 1 } });
  writeFileSync(config, `bootstrap.servers=${twin.bootstrapServers}`);
  const { code, stderr } = await samsa([used.bootstrapServers], "topics delete orders --command-config", config);
  assert.equal(code, 1, stderr);
  assert.match(stderr, /which is another cluster/);
});

test("if the address in the file does not respond, a change with both variables only warns, and the option fails", async () => {
  await staging.stop();
  const health = await samsa([local.bootstrapServers], "health --command-config", file);
  assert.deepEqual([health.code, health.output], [1, ""]);
  const { code, stderr } = await samsa([local.bootstrapServers, file], "topics create paid");
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^Warning: /);
});

test("a change is refused if its arguments and options select different things", async () => {
  const on = [local.bootstrapServers];
  await samsa(on, "topics create first second");
  await samsa(on, "groups reset-offsets billing --topic first --topic second --to-earliest --execute");
  const [{ id }] = JSON.parse((await samsa(on, "topics describe second --json")).output);
  for (const [line, reason] of [
    [`topics delete first --topic-id ${id}`, /--topic-id is that of second/],
    ["groups delete other --all-groups", /selects all groups, not only other/],
    ["groups reset-offsets billing --topic first --all-topics --to-latest --execute", /includes second-0/],
    [
      "configs alter --entity-type topics --entity-name first --entity-name second retention.ms=1",
      /first has no effect/,
    ],
    ["configs alter --user shop --topic first producer_byte_rate=1", /--topic first has no effect/],
    ["cluster unregister 2 --id 1", /contradict/],
    ["produce first --topic second", /contradict/],
  ] as const) {
    const { code, output, stderr } = await samsa(on, line);
    assert.deepEqual([code, output], [1, ""], line);
    assert.match(stderr, reason);
  }
});
