/** Where the log directories are counted before the settings are loaded. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { threadsNeeded } from "@samsa/env/thread-shares";
import { threadPoolSize } from "./thread-pool-size.ts";

test("the pool has a share for each log directory in a file, an option or a variable", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "samsa-pool-"));
  const file = join(folder.path, "server.properties");
  writeFileSync(file, "# log.dirs=/1,/2,/3,/4,/5\r\nlog.dirs = /a,\\\r\n  /b,/c\r\nlisteners=A://:1,B://:2\r\n");
  const sizes = [
    threadPoolSize(["start", folder.path], {}),
    threadPoolSize(["start", "--override", "log.dirs=/a,/b"], {}),
    threadPoolSize(["start", file], {}),
    threadPoolSize(["start", "--from-environment"], { KAFKA_LOG_DIRS: "/a,/b,/c,/d", OTHER: "x,y" }),
  ];
  assert.deepEqual(sizes, [1, 2, 3, 4].map(threadsNeeded));
  assert(threadPoolSize(["topics", file], {}) <= 16);
});
