/**
 * Warns if a query relies on previous rows in a compacted topic. A database's change event can omit a large value that
 * has not changed, and a table then takes that value from its previous row. That row is outdated if compaction has
 * removed a change before the query read it. Transactions leave gaps in the offsets too, so only the topic's settings
 * show the risk.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { messageOf } from "@samsa/env";
import type { ProcessingLog } from "../records/graph-context.ts";

const checkIntervalMs = 60_000;
const reason =
  "The topic is compacted, and some change events omit unchanged large values. If the query was behind, it can have outdated values. With REPLICA IDENTITY FULL, PostgreSQL always sends them.";

/** The check reports a compacted topic once, and never rejects. */
export function createCompactionCheck(kafka: Kafka, log: ProcessingLog): (topic: string) => Promise<void> {
  const nextCheckMs = new Map<string, number>();
  const check = async (name: string): Promise<void> => {
    const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], { keys: ["cleanup.policy"] });
    if (found === undefined) return;
    if (found.error !== undefined) throw found.error;
    if (!found.configs.some(({ value }) => value?.includes("compact"))) return;
    nextCheckMs.set(name, Number.POSITIVE_INFINITY);
    log({ doing: `keeping the large values of ${name}`, reason });
  };
  return async (topic) => {
    const nowMs = kafka.cluster.world.clock.monotonicMs();
    if (nowMs < (nextCheckMs.get(topic) ?? nowMs)) return;
    nextCheckMs.set(topic, nowMs + checkIntervalMs);
    // Only a later event with an omitted value repeats a failed check, and there may be no such event.
    await check(topic).catch((error: unknown) => {
      if (KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED") {
        // Brokers log each denial.
        nextCheckMs.set(topic, Number.POSITIVE_INFINITY);
        return;
      }
      log({
        doing: `reading the settings of ${topic}`,
        reason: `If the topic is compacted, unchanged large values can be outdated. That could not be checked: ${messageOf(error)}`,
      });
    });
  };
}
