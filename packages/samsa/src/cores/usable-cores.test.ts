/** The CPU limits of cgroup v1, with imitated files. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { usableCores } from "./usable-cores.ts";

function coresWith(quotas: Readonly<Record<string, number>>, groups = "4:cpu,cpuacct:/docker/12\n3:cpuset:/"): number {
  const files = new Map([["/proc/self/cgroup", groups]]);
  for (const [folder, quota] of Object.entries(quotas)) {
    files.set(`/sys/fs/cgroup/cpu${folder}/cpu.cfs_quota_us`, `${quota}\n`);
    files.set(`/sys/fs/cgroup/cpu${folder}/cpu.cfs_period_us`, "100000\n");
  }
  return usableCores((path) => files.get(path) ?? "", 8);
}

test("the lowest CPU limit of cgroup v1 counts, in a container and on its host", () => {
  assert.equal(coresWith({ "": 250_000 }), 2);
  assert.equal(coresWith({ "": 50_000 }), 1);
  assert.equal(coresWith({ "": -1, "/docker": 300_000, "/docker/12": 400_000 }), 3);
  assert.equal(coresWith({ "": -1 }), 8);
  assert.equal(coresWith({ "": 100_000 }, "0::/"), 8);
});
