/** A temporary directory is removed when its process exits, even if that is killed. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { makeTemporaryDirectory } from "./temporary-directory.ts";

const program = `
  const { makeTemporaryDirectory } = await import(${JSON.stringify(import.meta.resolve("./temporary-directory.ts"))});
  console.log((await makeTemporaryDirectory()).path);
  if (process.argv[1] === "stays") setInterval(() => {}, 1000);
`;

/** Windows has no shell that would remove the directory. */
const withShell = { skip: process.platform === "win32" };

for (const end of ["stays", "ends"]) {
  test(
    `a process that ${end === "stays" ? "is killed" : "exits normally"} leaves no temporary directory behind`,
    withShell,
    async () => {
      const child = spawn(process.execPath, ["--input-type=module", "-e", program, end], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      let path = "";
      for await (const chunk of child.stdout) {
        path += chunk;
        if (end === "stays" && path.endsWith("\n")) child.kill("SIGKILL");
      }
      path = path.trim();
      assert.match(path, /samsa-/);
      while (existsSync(path)) await new Promise((resolve) => setImmediate(resolve));
    },
  );
}

test("remove() deletes a node's temporary data directory at once", async () => {
  const { path, remove } = await makeTemporaryDirectory();
  assert(existsSync(path));
  await remove();
  assert(!existsSync(path));
});
