/** The number of cores that this process may use. */
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";

const cpuController = "/sys/fs/cgroup/cpu";

/** Node finds a CPU limit of cgroup v2, but misses that of v1 in a container. `read` returns "" for a missing file. */
export function usableCores(
  read: (path: string) => string = readIfPossible,
  cores: number = availableParallelism(),
): number {
  const own = /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m.exec(read("/proc/self/cgroup"))?.[1];
  if (own === undefined) return cores;
  // A container sees its own group at the root. On a host, each group above the process can have a limit.
  const names = own.split("/");
  const limits = names.map((_, at) => {
    const folder = cpuController + names.slice(0, at + 1).join("/");
    return Number(read(`${folder}/cpu.cfs_quota_us`)) / Number(read(`${folder}/cpu.cfs_period_us`));
  });
  return Math.max(1, Math.floor(Math.min(cores, ...limits.filter((limit) => limit > 0))));
}

function readIfPossible(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
