/** A stream over a table's topic needs each record, also those without a key, which a compacted topic refuses. */
import { type Kafka, KafkaError } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";
import type { Catalogue } from "../../catalogue/catalogue.ts";
import { compactionLagMs } from "../../catalogue/create-source.ts";

/** CREATE TABLE of the older dialects gives these to its new topic. Any other topic stays as it is. */
const settingsOfTable: Readonly<Record<string, string>> = {
  "cleanup.policy": "compact,delete",
  "retention.ms": "-1",
  "min.compaction.lag.ms": String(compactionLagMs),
};

/** Ends the compaction of such topics that have a new stream. The stream exists already, so a failure is a warning. */
export async function stopCompactionForStreams(kafka: Kafka, before: Catalogue, after: Catalogue): Promise<string[]> {
  const warnings: string[] = [];
  for (const { name, kind, topic } of after.sources.values()) {
    if (kind !== "STREAM" || before.sources.has(name)) continue;
    const hasTable = [...before.sources.values()].some((each) => each.kind === "TABLE" && each.topic === topic);
    const error = await stopCompaction(kafka, topic, hasTable).catch((failure: unknown) => {
      if (KafkaError.is(failure)) return failure;
      throw failure;
    });
    if (error !== undefined)
      warnings.push(
        `If CREATE TABLE has created the topic ${topic}, it stays compacted and refuses records without a key (${error.code}). Run: samsa configs alter topic ${topic} cleanup.policy=delete`,
      );
  }
  return warnings;
}

async function stopCompaction(kafka: Kafka, name: string, hasTable: boolean): Promise<KafkaError | undefined> {
  // The table can have been dropped. Most streams never had one, so they cause neither a denial nor a warning.
  if (!hasTable && !(await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS").catch(() => undefined))?.has(name))
    return undefined;
  const { configs } = kafka.admin();
  const [found] = await configs.describe([{ type: "topic", name }], { keys: Object.keys(settingsOfTable) });
  if (found === undefined || found.error !== undefined) return found?.error;
  const isOfTable = Object.entries(settingsOfTable).every(([key, value]) =>
    found.configs.some((each) => each.name === key && each.value === value),
  );
  if (!isOfTable) return undefined;
  const [altered] = await configs.alter([{ type: "topic", name, set: { "cleanup.policy": "delete" } }]);
  return altered?.error;
}
