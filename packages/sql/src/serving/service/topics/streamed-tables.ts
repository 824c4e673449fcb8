/** Stops or delays the compaction of a table's topic when a stream is created over it, which needs each record. */
import { type Kafka, KafkaError } from "@samsa/client";
import { permittedTopics } from "@samsa/client/internals";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { compactionLagMs } from "../../../engine/catalogue/create-source.ts";
import { storedTableLag } from "../../../engine/topics/topic-settings.ts";

/** CREATE TABLE of ksqlDB's dialect gives these to its new topic. Any other topic stays as it is. */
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
    const tables = [...before.sources.values()].filter((each) => each.kind === "TABLE" && each.topic === topic);
    const isOfStored = tables.some(({ ownsTopic, stored }) => ownsTopic && stored);
    const changing = isOfStored ? delayCompaction(kafka, topic) : stopCompaction(kafka, topic, tables.length > 0);
    const error = await changing.catch((failure: unknown) => {
      if (KafkaError.is(failure)) return failure;
      throw failure;
    });
    if (error !== undefined && isOfStored)
      warnings.push(
        `A stream that is more than a minute behind can miss changes in ${topic} (${error.code}). Run: samsa configs alter topic ${topic} min.compaction.lag.ms=${compactionLagMs}`,
      );
    else if (error !== undefined)
      warnings.push(
        `If CREATE TABLE has created the topic ${topic}, it stays compacted and refuses records without a key (${error.code}). Run: samsa configs alter topic ${topic} cleanup.policy=delete`,
      );
  }
  return warnings;
}

/** The topic of a stored table is compacted soon. A lag that somebody has chosen stays. */
async function delayCompaction(kafka: Kafka, name: string): Promise<KafkaError | undefined> {
  const { configs } = kafka.admin();
  const [found] = await configs.describe([{ type: "topic", name }], { keys: Object.keys(storedTableLag) });
  if (!found?.configs?.some((each) => each.value === storedTableLag[each.name])) return found?.error;
  const set = { "min.compaction.lag.ms": String(compactionLagMs) };
  return (await configs.alter([{ type: "topic", name, set }]))[0]?.error;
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
