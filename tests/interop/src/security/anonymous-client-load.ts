/**
 * Java's client and librdkafka continuously write to one topic and read all of it. Both must get every acknowledged
 * record, and neither may get an error.
 */
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { paths } from "../install.ts";
import { type Daemon, startDaemon } from "../processes.ts";
import { javaClient } from "../targets.ts";

const script = join(import.meta.dirname, "..", "..", "clients", "steady.py");
const recordsInSecond = "50";
const timeoutMs = 120_000;

export interface AnonymousClientsOptions {
  readonly bootstrap: string;
  readonly topic: string;
  /** The clients' configuration files. */
  readonly javaFile: string;
  readonly librdkafkaFile: string;
}

interface Program {
  readonly name: string;
  readonly daemon: Daemon;
  /** The values that the program has produced or consumed. */
  readonly values: Set<string>;
}

export class AnonymousClientLoad {
  readonly #events = new EventEmitter();
  readonly #failures: string[] = [];
  readonly #writers: readonly Program[];
  readonly #readers: readonly Program[];

  constructor({ bootstrap, topic, javaFile, librdkafkaFile }: AnonymousClientsOptions) {
    const common = ["--bootstrap-server", bootstrap, "--topic", topic, "--command-config", javaFile];
    const java = (tool: string, ...args: string[]) =>
      javaClient(`org.apache.kafka.tools.${tool}`, [...common, ...args]);
    const librdkafka = (what: string): [string, string[]] => [
      paths.python,
      [script, what, bootstrap, librdkafkaFile, topic, "readers-librdkafka"],
    ];
    this.#writers = [
      this.#start("Java's writer", java("VerifiableProducer", "--throughput", recordsInSecond, "--value-prefix", "1")),
      this.#start("librdkafka's writer", librdkafka("write")),
    ];
    this.#readers = [
      this.#start("Java's reader", java("VerifiableConsumer", "--group-id", "readers-java", "--verbose")),
      this.#start("librdkafka's reader", librdkafka("read")),
    ];
  }

  #start(name: string, [command, args]: [string, string[]]): Program {
    const daemon = startDaemon(command, args);
    const values = new Set<string>();
    assert(daemon.process.stdout !== null);
    createInterface({ input: daemon.process.stdout }).on("line", (line) => {
      const value = recordIn(line);
      if (value !== undefined) values.add(value);
      else if (/^failed|producer_send_error/.test(line)) this.#failures.push(`${name}: ${line}`);
      this.#events.emit("output");
    });
    daemon.process.once("close", () => this.#events.emit("output"));
    return { name, daemon, values };
  }

  get #all(): readonly Program[] {
    return [...this.#writers, ...this.#readers];
  }

  async #until(what: string, holds: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(timeoutMs);
    while (!holds()) {
      this.#mustBeWell();
      await once(this.#events, "output", { signal }).catch(() => {
        const counts = this.#all.map(({ name, values }) => `${name}: ${values.size}`);
        const outputs = this.#all.map(({ name, daemon }) => `${name} said:\n${daemon.output().slice(-2000)}`);
        assert.fail(`${what}: not within ${timeoutMs} ms. ${counts.join(", ")}\n${outputs.join("\n")}`);
      });
    }
    this.#mustBeWell();
  }

  #mustBeWell(): void {
    assert.deepEqual(this.#failures, []);
  }

  /** Waits until each program has produced or consumed a new record. */
  async goOn(): Promise<void> {
    const before = this.#all.map(({ values }) => values.size);
    await this.#until("all go on", () => this.#all.every(({ values }, at) => values.size > (before[at] ?? 0)));
  }

  /** Stops the producers, waits until both consumers have all their records, and stops them too. Returns a summary. */
  async endAndCompare(): Promise<string> {
    for (const { daemon } of this.#writers) await daemon.end("SIGTERM", timeoutMs);
    const written = this.#writers.flatMap(({ values }) => [...values]);
    await this.#until("all is read", () =>
      this.#readers.every(({ values }) => written.every((each) => values.has(each))),
    );
    for (const { daemon } of this.#readers) await daemon.end("SIGTERM", timeoutMs);
    return `${written.length} records by Java's client and librdkafka`;
  }

  async kill(): Promise<void> {
    await Promise.all(this.#all.map(({ daemon }) => daemon.end("SIGKILL")));
  }
}

/** Returns the record's value. The line is `sent VALUE`, `took VALUE`, or JSON from Kafka's verifiable clients. */
function recordIn(line: string): string | undefined {
  if (!line.startsWith("{")) return /^(?:sent|took) (.*)$/.exec(line)?.[1];
  const { name, value } = JSON.parse(line) as { readonly name: string; readonly value?: string };
  return name === "producer_send_success" || name === "record_data" ? value : undefined;
}
