/**
 * Producers with transactions in every client that has them, driven step by step. Each program is given BOOTSTRAP and
 * given a step a line, PRODUCER being any name:
 *   open PRODUCER TRANSACTIONAL_ID TIMEOUT_MS, begin PRODUCER, send PRODUCER TOPIC PARTITION VALUE, offset PRODUCER
 *   GROUP TOPIC PARTITION OFFSET, commit PRODUCER, abort PRODUCER
 * It responds to each with `done`, or with `refused` and the reason.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { javaClient } from "../targets.ts";

const clientsDirectory = join(import.meta.dirname, "..", "..", "clients");

const transactorClients = {
  Java: (bootstrap) => javaClient("Transactor", [bootstrap]),
  librdkafka: (bootstrap) => [paths.python, [join(clientsDirectory, "transactor.py"), bootstrap]],
  "franz-go": (bootstrap) => [paths.franz, ["transact", bootstrap]],
  kafkajs: (bootstrap) => [process.execPath, [join(import.meta.dirname, "npm-transactor.ts"), bootstrap]],
} satisfies Record<string, (bootstrap: string) => readonly [command: string, args: readonly string[]]>;
export type TransactorClient = keyof typeof transactorClients;

export class TransactionalProducerProcess {
  readonly #daemon: Daemon;
  readonly #lines: AsyncIterator<string>;

  constructor(client: TransactorClient, bootstrap: string) {
    const [command, args] = transactorClients[client](bootstrap);
    this.#daemon = startDaemon(command, args, { keepsInput: true });
    assert(this.#daemon.process.stdout !== null);
    this.#lines = createInterface({ input: this.#daemon.process.stdout })[Symbol.asyncIterator]();
  }

  /** Returns the program's response. */
  async try(...step: readonly (string | number)[]): Promise<string> {
    this.#daemon.process.stdin?.write(`${step.join(" ")}\n`);
    const { value } = await this.#lines.next();
    assert(typeof value === "string", `it ended at ${step.join(" ")}:\n${this.#daemon.output()}`);
    return value;
  }

  async take(...step: readonly (string | number)[]): Promise<void> {
    assert.equal(await this.try(...step), "done", step.join(" "));
  }

  async end(): Promise<void> {
    this.#daemon.process.stdin?.end();
    await this.#daemon.ended();
  }
}
