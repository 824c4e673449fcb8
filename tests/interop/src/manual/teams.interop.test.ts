/** Runs `two-teams.ts` in its own namespaces. */
import { join } from "node:path";
import { test } from "node:test";
import { newExternalDirectory } from "../package/packed-package.ts";
import { run } from "../processes.ts";
import { namespaces } from "./machines.ts";

test("three machines that are secured by the manual serve two teams, each only with its own prefix", async () => {
  const cwd = newExternalDirectory();
  const program = [process.execPath, join(import.meta.dirname, "two-teams.ts")];
  await run("unshare", [...namespaces, ...program], { cwd, env: { TMPDIR: cwd, INIT_CWD: cwd }, timeoutMs: 540_000 });
});
