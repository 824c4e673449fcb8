/** Reads what Debezium and Samsa's connectors have written, so that it can be compared. */
import assert from "node:assert/strict";
import type { Kafka } from "@samsa/client";

const timeoutMs = 240_000;

interface Message {
  readonly key: unknown;
  readonly value: unknown;
}

/** Reads until there are so many records. */
export async function readTopic(kafka: Kafka, topic: string, count: number): Promise<Message[]> {
  const found: Message[] = [];
  const signal = AbortSignal.timeout(timeoutMs);
  const consumer = kafka.consumer({
    topics: topic,
    from: "earliest",
    isolation: "read_committed",
  });
  signal.addEventListener("abort", () => void consumer.close());
  for await (const { key, value } of consumer) {
    found.push({ key: JSON.parse(String(key)), value: JSON.parse(String(value)) });
    if (found.length === count) break;
  }
  await consumer.close();
  assert.equal(found.length, count, `${topic}: ${JSON.stringify(found).slice(0, 2000)}`);
  return found;
}

/** Positions, times and versions differ between two connectors. */
const differing = new Set(["ts_ms", "ts_us", "ts_ns", "lsn", "txId", "sequence", "version", "snapshot"]);

export function normalizeForComparison(value: unknown, prefix: string): unknown {
  if (typeof value === "string")
    return value.replaceAll(`${prefix}.`, "PREFIX.").replace(new RegExp(`^${prefix}$`), "PREFIX");
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => normalizeForComparison(item, prefix));
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, each]) =>
      differing.has(name) && typeof each !== "object" ? [] : [[name, normalizeForComparison(each, prefix)]],
    ),
  );
}
