/** A removed setting stops a node, a server, a command or a program, with a message that names the setting. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { startNode } from "./index.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-removed-"));
after(() => rmSync(directory, { recursive: true, force: true }));
const file = join(directory, "client.properties");
writeFileSync(file, "samsa.compatibility=0.4\n");

function assertRefused(name: string, args: readonly string[], variables: Readonly<Record<string, string>> = {}): void {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, "main.ts"), ...args], {
    cwd: directory,
    env: { ...process.env, INIT_CWD: directory, ...variables },
    encoding: "utf8",
    timeout: 60_000,
  });
  assert.equal(status, 1, stdout + stderr);
  assert(`${stdout}${stderr}`.includes(`${name} was removed in 0.13.`), stdout + stderr);
  assert.doesNotMatch(stderr, /^ +at /m);
  assert.deepEqual(readdirSync(directory), ["client.properties"]);
}

test("a node refuses the settings of compatibility before it writes anything", async () => {
  for (const key of ["samsa.compatibility", "samsa.health.compatibility"]) {
    await assert.rejects(startNode({ properties: { [key]: "0.12" } }), { message: new RegExp(`^${key} was removed`) });
    assertRefused(key, ["start", "--override", `${key}=0.9`]);
  }
});

test("a SQL server and a worker without a node refuse samsa.compatibility in their file", () => {
  for (const server of [
    ["sql", "server"],
    ["connect", "worker"],
  ])
    assertRefused("samsa.compatibility", [...server, "--bootstrap-server", "127.0.0.1:1", "--command-config", file]);
});

test("commands and programs refuse SAMSA_COMPATIBILITY, unless it is empty", async (context) => {
  for (const command of ["start", "health"])
    assertRefused("SAMSA_COMPATIBILITY", [command], { SAMSA_COMPATIBILITY: "0.8" });
  context.mock.property(process, "env", { ...process.env, SAMSA_COMPATIBILITY: "0.5" });
  assert.throws(() => new Kafka({ brokers: "127.0.0.1:1" }), /^Error: SAMSA_COMPATIBILITY was removed/);
  process.env.SAMSA_COMPATIBILITY = "";
  await new Kafka({ brokers: "127.0.0.1:1" }).close();
});
