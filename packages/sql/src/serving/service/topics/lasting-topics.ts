/**
 * Refuses a new table over a topic whose retention would delete the rows that do not change. As with `kafka.table`, only
 * a topic that has had no record loses the cluster's retention instead: a reader must not decide about others' records.
 */
import type { Kafka } from "@samsa/client";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { partitionRangesOf } from "../../../engine/topics/topic-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { canLoseRows, describeExpiry, fetchRetentions } from "./topic-retention.ts";

/** A user who may not read the topic's settings is not stopped. `samsa health` reports such a table. */
export async function requireLastingTopics(kafka: Kafka, before: Catalogue, after: Catalogue): Promise<void> {
  for (const table of after.sources.values()) {
    const { name, topic, declaration, ownsTopic } = table;
    // The connector of an imported table decides about its topic.
    const isDeclared = declaration !== undefined && declaration.connector === undefined && !ownsTopic;
    if (isDeclared && canLoseRows(table) && before.sources.get(name)?.topic !== topic)
      await requireLasting(kafka, table);
  }
}

async function requireLasting(kafka: Kafka, { name, topic, envelope }: DataSource): Promise<void> {
  const [retention] = await fetchRetentions(kafka, [topic]);
  if (retention === undefined || retention.error !== undefined) return;
  const lost = describeExpiry(retention);
  if (lost === undefined || (!retention.isSetForTopic && (await removeRetentionIfUnused(kafka, topic)))) return;
  // A database's change can lack a large value, which an earlier record has.
  const settings = envelope === undefined ? "cleanup.policy=compact" : "retention.ms=-1 retention.bytes=-1";
  throw conditionError(
    "object_not_in_prerequisite_state",
    `The table ${defaultSpelling(name)} would lose ${lost}, because of the retention of the topic ${topic}. Run samsa configs alter topic ${topic} ${settings}. If its rows may expire, add CLEANUP_POLICY = 'delete' to WITH.`,
  );
}

async function removeRetentionIfUnused(kafka: Kafka, name: string): Promise<boolean> {
  const ranges = await partitionRangesOf(kafka, new Map([[name, "earliest"]]));
  if (ranges.some(({ endOffset }) => endOffset > 0)) return false;
  const set = { "retention.ms": "-1", "retention.bytes": "-1" };
  const [altered] = await kafka.admin().configs.alter([{ type: "topic", name, set }]);
  return altered?.error === undefined;
}
