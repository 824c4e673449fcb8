/** Starts nodes as child processes of the same program. */
import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { isWindows, requestCleanExit } from "@samsa/env/platform";
import type { LogFormat } from "./log-lines.ts";
import { nodeReadyIpcMessage } from "./stop-on-signals.ts";
import type { ExitStatus, NodeProcess } from "./supervisor.ts";

/** The node's output is forwarded to this process's output, marked with the node's id. `format`: that of `args`. */
export function startNodeProcess(
  node: number,
  args: readonly string[],
  format: LogFormat,
  variables: NodeJS.ProcessEnv,
): NodeProcess {
  const child = spawnSamsa(["start", ...args], ["ignore", "pipe", "pipe", "ipc"], variables);
  passOn(child.stdout, process.stdout, (line) => withNode(node, line, format));
  passOn(child.stderr, process.stderr, (line) => withNode(node, line, "pretty"));
  return wrapChildProcess(child);
}

/**
 * The child exits when the IPC channel closes, so it never outlives this process. It has its own process group, because
 * Ctrl-C must reach only this process, which forwards it once. Messages may contain maps and buffers.
 */
export function spawnSamsa(args: readonly string[], stdio: StdioOptions, variables: NodeJS.ProcessEnv): ChildProcess {
  const program = [...process.execArgv, process.argv[1] ?? ""];
  const env = { ...process.env, ...variables };
  return spawn(process.execPath, [...program, ...args], { stdio, env, detached: true, serialization: "advanced" });
}

/** The child must have an IPC channel. */
export function wrapChildProcess(child: ChildProcess): NodeProcess {
  return {
    ready: new Promise((resolve) => child.on("message", (message) => message === nodeReadyIpcMessage && resolve())),
    ended: new Promise<ExitStatus>((resolve) => {
      // Node emits no "close" after the parent has closed the IPC channel.
      child.on(isWindows ? "exit" : "close", (code, signal) => resolve({ code, signal }));
      child.on("error", () => resolve({ code: 1, signal: null }));
    }),
    stop: () => requestCleanExit(child),
    kill: () => void child.kill("SIGKILL"),
  };
}

function passOn(from: Readable | null, to: Writable, form: (line: string) => string): void {
  if (from !== null) createInterface(from).on("line", (line) => void to.write(`${form(line)}\n`));
}

function withNode(node: number, line: string, format: LogFormat): string {
  return format === "json" && line.startsWith("{") ? `{"node":${node},${line.slice(1)}` : `${node} | ${line}`;
}
