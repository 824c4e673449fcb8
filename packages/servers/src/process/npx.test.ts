/** A process started by npx notices when the shell between them exits. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { test } from "node:test";

const program = `
  const { onNpxExit } = await import(${JSON.stringify(import.meta.resolve("./npx.ts"))});
  onNpxExit(() => {
    console.log("gone");
    process.exit();
  });
  setInterval(() => {}, 1000);
  console.log("here");
`;

const withShell = { timeout: 60_000, skip: process.platform === "win32" };

test("a process run by npx detects that its parent shell has exited", withShell, async () => {
  const shell = spawn("/bin/sh", ["-c", '"$0" --input-type=module -e "$1"; exit', process.execPath, program], {
    env: { ...process.env, npm_lifecycle_event: "npx" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  for await (const chunk of shell.stdout) {
    output += chunk;
    if (output === "here\n") shell.kill("SIGKILL");
  }
  assert.equal(output, "here\ngone\n");
});
