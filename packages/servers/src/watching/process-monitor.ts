/** Collects the metrics of the node's process. */
import { readdir, readFile } from "node:fs/promises";
import type { ProcessMetrics } from "@samsa/broker";
import { idleRatioOfProcess } from "./idle-ratio.ts";

export class ProcessMonitor {
  readonly #idle = idleRatioOfProcess();

  async look(): Promise<ProcessMetrics> {
    const { user, system } = process.cpuUsage();
    const openFiles = await readdir("/proc/self/fd").then(
      (names) => names.length,
      () => undefined,
    );
    return {
      idleShare: this.#idle.value,
      cpuSeconds: (user + system) / 1e6,
      residentBytes: process.memoryUsage.rss(),
      openFiles,
      diskBytes: await diskBytes(),
    };
  }
}

/** Returns undefined on platforms other than Linux, and if the kernel does not count disk accesses. */
async function diskBytes(): Promise<ProcessMetrics["diskBytes"]> {
  const text = await readFile("/proc/self/io", "utf8").catch(() => "");
  const { read, written } = /^read_bytes: (?<read>\d+)\nwrite_bytes: (?<written>\d+)$/m.exec(text)?.groups ?? {};
  return read === undefined ? undefined : { read: Number(read), written: Number(written) };
}
