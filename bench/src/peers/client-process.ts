/**
 * A client library in its own process, so that its CPU can be told from that of others. The process lasts for all
 * rounds, and so stays warm. A call and its result are one line of JSON each.
 */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import type { Cost } from "./turns.ts";

type Calls = Record<string, (task: never) => Promise<unknown>>;

const callMsMax = 180_000;

export class ClientProcess<Served extends Calls> implements AsyncDisposable {
  readonly #daemon: Daemon;
  #calls = 0;

  /** `program` is a file of this folder that calls `serveCalls`. */
  constructor(program: string, args: readonly string[], env: Record<string, string> = {}) {
    const all = [join(import.meta.dirname, program), ...args];
    this.#daemon = startDaemon(process.execPath, all, { env, keepsInput: true });
  }

  async call<Name extends keyof Served>(
    name: Name,
    task: Parameters<Served[Name]>[0],
  ): Promise<Awaited<ReturnType<Served[Name]>>> {
    const id = this.#calls++;
    const result = new RegExp(`^result ${id} (.*)\n`, "m");
    this.#daemon.process.stdin!.write(`${JSON.stringify({ id, name, task })}\n`);
    await this.#daemon.printed(result, callMsMax);
    return JSON.parse(result.exec(this.#daemon.output())![1]!);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.end("SIGKILL");
  }
}

/** A call that fails ends the process. */
export async function serveCalls(calls: Calls): Promise<never> {
  for await (const line of createInterface(process.stdin)) {
    const { id, name, task } = JSON.parse(line);
    console.log(`result ${id} ${JSON.stringify((await calls[name]!(task as never)) ?? null)}`);
  }
  process.exit(0);
}

/** Returns a function for the time and the CPU of this process since now, with all its threads. */
export function startMeter(): (amount: number) => Cost {
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  return (amount) => {
    const { user, system } = process.cpuUsage(startCpu);
    return { amount, seconds: (performance.now() - startMs) / 1000, cpuSeconds: (user + system) / 1e6 };
  };
}

/** The client as users get it, and not its sources. */
export function importBundledClient(): Promise<typeof import("@samsa/client")> {
  return import(new URL("../../../dist/client.js", import.meta.url).href);
}
