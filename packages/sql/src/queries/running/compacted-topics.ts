/**
 * A table takes an unchanged large value from its previous row. That row is outdated if compaction has removed a change
 * before the query read it. Transactions leave gaps in the offsets too, so only the topic's settings show the risk.
 */
import type { Kafka } from "@samsa/client";
import type { ProcessingLog } from "../../graph/graph-context.ts";

const checkIntervalMs = 60_000;
const reason =
  "The topic is compacted, and some change events omit unchanged large values. If the query was behind, it can have outdated values. With REPLICA IDENTITY FULL, PostgreSQL always sends them.";

/** The check reports each topic once, and never rejects. */
export function createCompactionCheck(kafka: Kafka, log: ProcessingLog): (topic: string) => Promise<void> {
  const nextCheckMs = new Map<string, number>();
  const check = async (name: string): Promise<void> => {
    const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], { keys: ["cleanup.policy"] });
    if (found === undefined || found.error !== undefined) return;
    if (!found.configs.some(({ value }) => value?.includes("compact"))) return;
    nextCheckMs.set(name, Number.POSITIVE_INFINITY);
    log({ doing: `keeping the large values of ${name}`, reason });
  };
  return async (topic) => {
    const nowMs = kafka.cluster.world.clock.monotonicMs();
    if (nowMs < (nextCheckMs.get(topic) ?? nowMs)) return;
    nextCheckMs.set(topic, nowMs + checkIntervalMs);
    // A later placeholder repeats a failed check.
    await check(topic).catch(() => {});
  };
}
