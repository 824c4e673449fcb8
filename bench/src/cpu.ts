/** The CPU time and the memory of a process as reported by Linux. The time has ticks of a hundredth of a second. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";

const clockTicksPerSecond = Number(execFileSync("getconf", ["CLK_TCK"]).toString());

/** The user and system time of all threads or of one so far, in seconds. */
export function cpuSecondsOf(pid: number, threadId?: number): number {
  return secondsAt(`/proc/${pid}${threadId === undefined ? "" : `/task/${threadId}`}/stat`, 11);
}

/** Those that the main thread has started. */
export function childrenOf(pid: number): number[] {
  return (readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? []).map(Number);
}

export function endedChildrenSecondsOf(pid: number): number {
  return secondsAt(`/proc/${pid}/stat`, 13);
}

/** Adds the user time in that field after the name, and the system time in the next. */
function secondsAt(file: string, field: number): number {
  const fields = readFileSync(file, "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  return (Number(fields[field]) + Number(fields[field + 1])) / clockTicksPerSecond;
}

/** The time of all cores so far, in ticks. A core that waits for the disk is idle. */
export function machineTicks(): { busy: number; idle: number } {
  const ticks = readFileSync("/proc/stat", "utf8").split(/\s+/, 9).slice(1).map(Number);
  const idle = ticks[3]! + ticks[4]!;
  return { busy: ticks.reduce((sum, each) => sum + each) - idle, idle };
}

/** An option of the JVM. The time of a compiler thread that has ended could not be read. */
export const keepCompilerThreads = "-XX:-UseDynamicNumberOfCompilerThreads";

/** Returns none for a process that is no JVM. */
export function jvmCompilerThreadsOf(pid: number): number[] {
  const isCompiler = (thread: number): boolean => {
    try {
      return /^C\d Compiler/.test(readFileSync(`/proc/${pid}/task/${thread}/comm`, "utf8"));
    } catch {
      // The thread has just ended.
      return false;
    }
  };
  return readdirSync(`/proc/${pid}/task`).map(Number).filter(isCompiler);
}

/** The JVM needs `keepCompilerThreads`. */
export function jvmCompilerSecondsOf(pid: number): number {
  return jvmCompilerThreadsOf(pid).reduce((sum, thread) => sum + cpuSecondsOf(pid, thread), 0);
}

export type MemoryField = "VmRSS" | "VmHWM" | "RssAnon";

export function memoryMbOf(pid: number, field: MemoryField): number {
  const match = new RegExp(`${field}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${pid}/status`, "utf8"));
  return Number(match?.[1] ?? Number.NaN) / 1024;
}
