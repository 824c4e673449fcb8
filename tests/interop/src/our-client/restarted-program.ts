/** A program that is killed and restarted, and whose output is read line by line. */
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { basename } from "node:path";
import { createInterface } from "node:readline";
import { type Daemon, startDaemon } from "../processes.ts";

export class RestartedProgram {
  readonly #file: string;
  readonly #argumentsOf: (life: number) => readonly string[];
  readonly #onLine: (words: readonly string[]) => void;
  readonly #events = new EventEmitter();
  readonly #env: Readonly<Record<string, string>>;
  #lives = 0;
  #daemon: Daemon;

  constructor(
    file: string,
    argumentsOf: (life: number) => readonly string[],
    onLine: (words: readonly string[]) => void,
    env: Readonly<Record<string, string>> = {},
  ) {
    this.#env = env;
    this.#file = file;
    this.#argumentsOf = argumentsOf;
    this.#onLine = onLine;
    this.#daemon = this.#start();
  }

  #start(): Daemon {
    const daemon = startDaemon(process.execPath, [this.#file, ...this.#argumentsOf(this.#lives++)], {
      env: this.#env,
    });
    assert(daemon.process.stdout !== null);
    createInterface({ input: daemon.process.stdout }).on("line", (line) => {
      this.#onLine(line.split(" "));
      this.#events.emit("said");
    });
    daemon.process.once("close", () => this.#events.emit("said"));
    return daemon;
  }

  /** Kills the program with SIGKILL and starts it again at once. */
  async restart(): Promise<void> {
    this.mustRun();
    await this.#daemon.end("SIGKILL");
    this.#daemon = this.#start();
  }

  /** Pauses the process (SIGSTOP) until the returned function is called. */
  holdUp(): () => void {
    const { process } = this.#daemon;
    process.kill("SIGSTOP");
    return () => process.kill("SIGCONT");
  }

  /** Rejects if the program ends before the work is done. */
  async during<Result>(work: Promise<Result>): Promise<Result> {
    this.mustRun();
    const over = new AbortController();
    const ended = once(this.#daemon.process, "close", { signal: over.signal }).then(() => this.mustRun());
    try {
      return await (Promise.race([work, ended]) as Promise<Result>);
    } finally {
      over.abort();
    }
  }

  /** Checks the condition after each line of output until it holds. */
  async until(what: string, holds: () => boolean, timeoutMs = 120_000): Promise<void> {
    const signal = AbortSignal.timeout(timeoutMs);
    while (!holds()) {
      this.mustRun();
      await once(this.#events, "said", { signal }).catch(() => {
        assert.fail(`${what}: not within ${timeoutMs} ms\n${this}`);
      });
    }
  }

  /** Stops the program with SIGTERM. It must exit with code 0. */
  async end(): Promise<void> {
    assert.equal(await this.#daemon.end("SIGTERM", 120_000), 0, String(this));
  }

  async kill(): Promise<void> {
    await this.#daemon.end("SIGKILL");
  }

  toString(): string {
    return `${basename(this.#file)} said:\n${this.#daemon.output().slice(-6000)}`;
  }

  /** Throws if the program has ended by itself. */
  mustRun(): void {
    const { exitCode, signalCode } = this.#daemon.process;
    assert(exitCode === null && signalCode === null, `it has ended by itself\n${this}`);
  }
}
