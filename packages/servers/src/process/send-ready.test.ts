/** A node reports that it is ready while its parent process exits. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";

test("sendReadyToParent does not fail if the parent process has exited", async () => {
  // Reading standard input to its end blocks the child, so that it cannot notice the closed channel before it sends.
  const program = `
    import { readFileSync } from "node:fs";
    import { sendReadyToParent } from ${JSON.stringify(import.meta.resolve("./stop-on-signals.ts"))};
    process.on("disconnect", () => process.exit(7));
    process.send("here");
    readFileSync(0);
    sendReadyToParent();
  `;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    stdio: ["pipe", "inherit", "pipe", "ipc"],
  });
  await once(child, "message");
  child.disconnect();
  child.stdin?.end();
  const stderr = await child.stderr?.toArray();
  if (child.exitCode === null) await once(child, "exit");
  assert.deepEqual([child.exitCode, stderr?.join("")], [7, ""]);
});
