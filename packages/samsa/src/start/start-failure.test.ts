/** File system errors are explained to the operator. (Ports: start-node.slow.test.ts and command-line.slow.test.ts.) */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, FileSystemError, silentLogger } from "@samsa/env";
import { oneNodeSettings } from "../settings/one-node-defaults.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { explainStartFailures } from "./start-failure.ts";

const world = createRealWorld({ logger: silentLogger });
const { config } = validateServerProperties(new Map([...oneNodeSettings, ["log.dirs", "/x,/x/inner"]]));

async function messageOf(options: { code: string; operation: string; path: string }): Promise<string> {
  const error = new FileSystemError(options);
  const failed = await explainStartFailures(world, config, () => Promise.reject(error)).catch(
    (caught: unknown) => caught,
  );
  assert(Error.isError(failed));
  if (failed !== error) assert.equal(failed.cause, error);
  return failed.message;
}

test("a file system error in a log directory is reported with the directory, the file and a hint", async () => {
  const access = "the user running Samsa needs read and write access";
  const cases = [
    [
      "replace",
      "/x/bootstrap.checkpoint",
      "EACCES",
      `/x cannot be written (EACCES on bootstrap.checkpoint): ${access}`,
    ],
    ["read", "/x/inner/meta.properties", "EPERM", `/x/inner cannot be read (EPERM on meta.properties): ${access}`],
    ["lock", "/x/.lock", "EROFS", "/x cannot be written (EROFS on .lock): its file system is read-only"],
    ["write", "/x/t-0/0.log", "ENOSPC", "/x cannot be written (ENOSPC on t-0/0.log): the disk is full"],
    ["makeDirectory", "/x", "ENOENT", "/x cannot be created (ENOENT): no directory can be created there"],
  ] as const;
  for (const [operation, path, code, sentence] of cases)
    assert.equal(await messageOf({ operation, path, code }), `The log directory ${sentence}`);
});

test("explainStartFailures passes unknown errors through unchanged", async () => {
  assert.equal(await messageOf({ operation: "read", path: "/x/a", code: "EIO" }), "read /x/a: EIO");
  assert.equal(await messageOf({ operation: "read", path: "/xy", code: "EACCES" }), "read /xy: EACCES");
});
