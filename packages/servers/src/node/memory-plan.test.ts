/** How much of their default budgets a node and its servers get under a limit, and when the start warns. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { serverDefinitions } from "../server-table.ts";
import { cgroupV1HardLimitBytes } from "./hard-memory-limit.ts";
import { divideAmongNodes, planMemory } from "./memory-plan.ts";

const mebibyte = 1024 * 1024;
const all = serverDefinitions.map(({ name }) => name);
const plan = (mebibytes: number, servers: readonly string[] = [], setting?: string) =>
  planMemory(new Map(setting === undefined ? [] : [["samsa.memory.bytes", setting]]), servers, {
    processLimitBytes: mebibytes * mebibyte,
  });

test("without a limit or with a large one, the budgets keep their defaults", () => {
  for (const limit of [Number.POSITIVE_INFINITY, 3072]) assert.deepEqual(plan(limit, all), { scale: 1 });
  assert.deepEqual(plan(1280), { scale: 1 });
});

test("a node in 256 MiB and all servers in 768 MiB get about a tenth of the budgets, without a warning", () => {
  for (const { scale, warning } of [plan(256), plan(768, all)]) {
    assert(scale > 1 / 12 && scale < 1 / 8, `${scale}`);
    assert.equal(warning, undefined);
  }
});

test("a limit that is too small gets a warning with the servers and their need, and budgets that still work", () => {
  assert.deepEqual(plan(256, ["connect", "sql"]), {
    scale: 1 / 16,
    warning:
      "The memory limit of 256 MiB is too small: a node with connect, sql needs 376 MiB, and may be killed under load. Raise the limit, or start fewer servers",
  });
  assert.deepEqual(plan(376, ["connect", "sql"]), { scale: 1 / 16 });
});

test("samsa.memory.bytes wins over the container's limit, and an invalid value fails the start", () => {
  assert.deepEqual(plan(128, all, "-1"), { scale: 1 });
  assert.deepEqual(plan(8192, [], String(256 * mebibyte)), plan(256));
  assert.deepEqual(plan(256, [], "0"), plan(256));
  assert.throws(() => plan(256, [], "256m"), /Invalid value 256m for configuration samsa.memory.bytes/);
});

test("the nodes of --brokers share the limit, and the first also gets memory for the servers", () => {
  const { first, other } = divideAmongNodes(1280 * mebibyte, { nodes: 3, servers: all.length });
  assert(first + 2 * other < 1280 * mebibyte);
  assert.equal(plan(first / mebibyte, all).warning, undefined);
  assert.equal(plan(other / mebibyte).warning, undefined);
  assert.equal(divideAmongNodes(Number.POSITIVE_INFINITY, { nodes: 3, servers: 0 }).other, Number.POSITIVE_INFINITY);
});

test("with cgroup v1 the hard limit counts, in a unit and in a container", () => {
  const limitIn = (groups: string): number | undefined => {
    const files: Record<string, string> = {
      "/proc/self/cgroup": groups,
      "/sys/fs/cgroup/memory/memory.soft_limit_in_bytes": "100\n",
      "/sys/fs/cgroup/memory/memory.limit_in_bytes": "900\n",
      "/sys/fs/cgroup/memory/samsa.service/memory.limit_in_bytes": "500\n",
    };
    return cgroupV1HardLimitBytes((path) => files[path]);
  };
  const groups = ["5:pids:/\n4:memory:/samsa.service\n", "4:memory:/docker/1f\n", "0::/\n"];
  assert.deepEqual(groups.map(limitIn), [500, 900, undefined]);
});
