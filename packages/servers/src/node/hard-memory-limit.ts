/** With cgroup v1, Node reports a soft limit as the limit. That is only a reservation, as in `--memory-reservation`. */
import { readFileSync } from "node:fs";

/** Returns undefined without cgroup v1. `read` returns undefined for a missing file. */
export function cgroupV1HardLimitBytes(read: (path: string) => string | undefined = tryRead): number | undefined {
  const group = /^\d+:memory:(.*)$/m.exec(read("/proc/self/cgroup") ?? "")?.[1];
  if (group === undefined) return undefined;
  const limitOf = (path: string): string | undefined => read(`/sys/fs/cgroup/memory${path}/memory.limit_in_bytes`);
  // A container sees its own group as the root.
  return Number(limitOf(group) ?? limitOf("")) || undefined;
}

function tryRead(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}
