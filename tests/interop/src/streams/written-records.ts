/**
 * Reads the output of an application with read_committed: with Samsa's client while the application runs, and with
 * Kafka's own consumer at the end.
 */
import type { Kafka } from "@samsa/client";
import { nullable, text } from "@samsa/client";
import { run } from "../processes.ts";
import { javaClient } from "../targets.ts";

const readMsMax = 300_000;

/** Topic → key → its values in order. */
export class WrittenRecords {
  readonly #values = new Map<string, Map<string, string[]>>();

  /** Reads all records that the topics have now. */
  static async read(bootstrap: string, topics: readonly string[]): Promise<WrittenRecords> {
    const [command, args] = javaClient("CommittedReader", [bootstrap, ...topics]);
    const { stdout } = await run(command, args, { timeoutMs: readMsMax });
    const written = new WrittenRecords();
    for (const line of stdout.toString().split("\n").slice(0, -1)) {
      const [topic = "", key = "", value = ""] = line.split("\t");
      written.add(topic, key, value);
    }
    return written;
  }

  /** Continues reading until the signal is aborted. A tombstone has an empty text. */
  async follow(kafka: Kafka, topics: readonly string[], signal: AbortSignal): Promise<void> {
    const consumer = kafka.consumer({ topics, from: "earliest", key: text, value: nullable(text) });
    signal.addEventListener("abort", () => void consumer.close());
    for await (const { topic, key, value } of consumer) this.add(topic, key, value ?? "");
  }

  add(topic: string, key: string, value: string): void {
    const byKey = this.of(topic);
    const values = byKey.get(key);
    if (values === undefined) byKey.set(key, [value]);
    else values.push(value);
  }

  of(topic: string): Map<string, string[]> {
    const known = this.#values.get(topic);
    if (known !== undefined) return known;
    const byKey = new Map<string, string[]>();
    this.#values.set(topic, byKey);
    return byKey;
  }

  countOf(topic: string): number {
    return [...this.of(topic).values()].flat().length;
  }
}
