/**
 * Programs that copy a topic into another one, partition by partition, and commit what they read in the same
 * transaction. Each is given BOOTSTRAP GROUP SOURCE TARGET TRANSACTIONAL_ID RECORDS_MAX, copies at most that many
 * records at once, ends when anything fails, and prints, a line each, how far a transaction is: `begun`, `sent` (its
 * records are there), `committed`.
 */
import assert from "node:assert/strict";
import { EventEmitter, on } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";

export interface CopyJob {
  readonly bootstrap: string;
  readonly source: string;
  readonly target: string;
  readonly recordsMax: number;
}

export const killPoints = ["begun", "sent", "committed"] as const;
export type KillPoint = (typeof killPoints)[number];

const copierClients = {
  librdkafka: [paths.python, join(import.meta.dirname, "..", "..", "clients", "copier.py")],
  "franz-go": [paths.franz, "copy"],
} as const;
export type CopierClient = keyof typeof copierClients;

const reachedWithinMs = 90_000;

/** The copiers of one job. If one ends, it is started again until `end` is called. */
export class Copiers {
  readonly #job: CopyJob;
  readonly #events = new EventEmitter();
  readonly #running = new Set<Daemon>();
  #isOver = false;
  /** The last output of the latest copier that ended without being killed. */
  #lastWords = "";

  constructor(job: CopyJob, clients: readonly CopierClient[]) {
    this.#job = job;
    for (const [index, client] of clients.entries()) this.#start(client, `copier-${index}`);
  }

  #start(client: CopierClient, transactionalId: string): void {
    const { bootstrap, source, target, recordsMax } = this.#job;
    const [command, program] = copierClients[client];
    const given = [bootstrap, `copies-of-${source}`, source, target, transactionalId, String(recordsMax)];
    const daemon = startDaemon(command, [program, ...given]);
    this.#running.add(daemon);
    assert(daemon.process.stdout !== null);
    createInterface({ input: daemon.process.stdout }).on("line", (line) => this.#events.emit("said", line, daemon));
    daemon.process.once("close", (_code, signal) => {
      this.#running.delete(daemon);
      if (signal === null) this.#lastWords = daemon.output().slice(-3000);
      if (!this.#isOver) this.#start(client, transactionalId);
    });
  }

  /** Waits until all copiers together have printed this moment `times` times. Returns the last one that did. */
  async reach(moment: KillPoint, times: number): Promise<Daemon> {
    const signal = AbortSignal.timeout(reachedWithinMs);
    let seen = 0;
    try {
      for await (const [line, daemon] of on(this.#events, "said", { signal }))
        if (line === moment && ++seen === times) return daemon;
    } catch {}
    throw new Error(`nobody says ${moment} within ${reachedWithinMs} ms`);
  }

  /** The last output of the copiers, to explain a failure. */
  toString(): string {
    const words = [...this.#running].map((daemon) => daemon.output().slice(-3000));
    return [`ended by itself: ${this.#lastWords}`, ...words].join("\n──\n");
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all([...this.#running].map((daemon) => daemon.end("SIGKILL")));
  }
}
