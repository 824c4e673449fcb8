/**
 * Runs other programs with a timeout and captures their output; an error contains the command and what it printed. Only
 * processes started here are ended, by their own handle.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

export interface RunOptions {
  readonly input?: string | Buffer;
  readonly env?: Record<string, string>;
  readonly cwd?: string;
  /** After this time the process is killed and the promise rejects. */
  readonly timeoutMs?: number;
  /** Exit codes that count as success; default [0]. */
  readonly exitCodes?: readonly number[];
}

export interface RunResult {
  readonly stdout: Buffer;
  readonly stderr: string;
  readonly exitCode: number;
}

/** A broker that outlives this process would keep its ports and a gigabyte of memory. */
const running = new Set<ChildProcess>();
// Must be the first exit handler, because others may remove files that the processes still write to.
process.prependListener("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

function start(command: string, args: readonly string[], { cwd, env }: Pick<RunOptions, "env" | "cwd">) {
  const child = spawn(command, args, { cwd, env: { ...process.env, ...env }, stdio: ["pipe", "pipe", "pipe"] });
  running.add(child);
  child.once("exit", () => running.delete(child));
  child.stdin.on("error", () => {});
  return child;
}

/** Runs a program until it ends. */
export async function run(command: string, args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
  const child = start(command, args, options);
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  child.stdout.on("data", (chunk: Buffer) => stdout.push(chunk));
  child.stderr.on("data", (chunk: Buffer) => stderr.push(chunk));
  child.stdin.end(options.input ?? "");
  const timeoutMs = options.timeoutMs ?? 120_000;
  let timedOut = false;
  const timer = setTimeout(() => {
    timedOut = true;
    child.kill("SIGKILL");
  }, timeoutMs);
  try {
    const [code] = (await once(child, "close")) as [number | null];
    const result = { stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr).toString(), exitCode: code ?? -1 };
    const shown = () =>
      `${command} ${args.join(" ")}\n${result.stdout.subarray(0, 4000)}\n${result.stderr.slice(-4000)}`;
    if (timedOut) throw new Error(`no end after ${timeoutMs} ms: ${shown()}`);
    if (!(options.exitCodes ?? [0]).includes(result.exitCode)) throw new Error(`exit ${result.exitCode}: ${shown()}`);
    return result;
  } finally {
    clearTimeout(timer);
  }
}

export interface Daemon {
  readonly process: ChildProcess;
  /** The program's output so far. */
  output(): string;
  /** Resolves when the output matches the pattern. Rejects if the process ends first, or after the timeout. */
  printed(pattern: RegExp, timeoutMs?: number): Promise<void>;
  /** Waits for the process to end by itself. Returns the exit code. */
  ended(timeoutMs?: number): Promise<number>;
  /** Sends the signal and waits for the process to end. Returns the exit code, or -1 if a signal ended it. */
  end(signal: NodeJS.Signals, timeoutMs?: number): Promise<number>;
}

const outputBytesMax = 4 * 1024 * 1024;

/** Starts a program that keeps running. */
export function startDaemon(
  command: string,
  args: readonly string[],
  options: Pick<RunOptions, "env" | "cwd"> & { /** For who talks to it. */ readonly keepsInput?: true } = {},
): Daemon {
  const child = start(command, args, options);
  if (!options.keepsInput) child.stdin.end();
  let text = "";
  const watchers = new Set<() => void>();
  const append = (chunk: Buffer) => {
    text = (text + chunk.toString()).slice(-outputBytesMax);
    for (const watcher of watchers) watcher();
  };
  child.stdout.on("data", append);
  child.stderr.on("data", append);
  let exitCode: number | undefined;
  child.on("error", (error) => append(Buffer.from(String(error))));
  child.on("close", (code) => {
    exitCode = code ?? -1;
    for (const watcher of watchers) watcher();
  });
  const settled = (what: string, done: () => boolean, timeoutMs: number) =>
    new Promise<void>((resolve, reject) => {
      const finish = (error?: Error) => {
        clearTimeout(timer);
        watchers.delete(check);
        error === undefined ? resolve() : reject(error);
      };
      const check = () => {
        if (done()) finish();
        else if (exitCode !== undefined)
          finish(new Error(`${command} ended with ${exitCode} before ${what}:\n${text.slice(-6000)}`));
      };
      const timer = setTimeout(
        () => finish(new Error(`${what}: not within ${timeoutMs} ms:\n${text.slice(-6000)}`)),
        timeoutMs,
      );
      watchers.add(check);
      check();
    });
  return {
    process: child,
    output: () => text,
    printed: (pattern, timeoutMs = 60_000) => settled(`it said ${pattern}`, () => pattern.test(text), timeoutMs),
    async ended(timeoutMs = 60_000) {
      if (exitCode === undefined) await settled("it ended", () => exitCode !== undefined, timeoutMs);
      return exitCode ?? -1;
    },
    async end(signal, timeoutMs = 60_000) {
      if (exitCode === undefined) {
        child.kill(signal);
        await settled(`it ended by ${signal}`, () => exitCode !== undefined, timeoutMs);
      }
      return exitCode ?? -1;
    },
  };
}
