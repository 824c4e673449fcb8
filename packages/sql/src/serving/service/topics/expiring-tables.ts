/**
 * Protects tables from the retention of their topic. A table needs the last record of each key, however old it is, so a
 * topic with `retention.ms` or `retention.bytes` silently deletes the rows that do not change.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import { readableDuration } from "@samsa/env";
import { createProblem, type OwnedProblem, ownedBy } from "@samsa/health/problems";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { partitionRangesOf } from "../../../engine/topics/topic-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { fetchRetentions } from "./topic-retention.ts";

/** Lists the existing tables that lose rows, as problems for `samsa health`. */
export class ExpiringTables {
  readonly #kafka: Kafka;
  /** These are not requested again, because the broker logs each denial. */
  readonly #deniedTopics = new Set<string>();

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
  }

  /** Leaves out the topics whose settings cannot be read. */
  async list({ sources }: Catalogue): Promise<OwnedProblem[]> {
    const tables = [...sources.values()].filter(canLoseRows);
    const byTopic = Map.groupBy(tables, ({ topic }) => topic);
    const topics = [...byTopic.keys()].filter((topic) => !this.#deniedTopics.has(topic));
    const retentions = await fetchRetentions(this.#kafka, topics).catch((error: unknown) => {
      if (KafkaError.is(error)) return [];
      throw error;
    });
    return retentions.flatMap((topic) => {
      if (topic.error?.code === "TOPIC_AUTHORIZATION_FAILED") this.#deniedTopics.add(topic.name);
      const lost = topic.error === undefined ? describeExpiry(topic) : undefined;
      if (lost === undefined) return [];
      const details = (byTopic.get(topic.name) ?? []).map(({ name }) => `The table ${name} loses ${lost}.`);
      return ownedBy({ kind: "topic", name: topic.name }, [createProblem("rows-expiring", "", ...details)]);
    });
  }
}

/** Refuses a new table that would lose rows. A user who may not read the topic's settings is not stopped. */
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

/** Only an unused topic loses the cluster's retention, because a reader must not decide about others' records. */
async function removeRetentionIfUnused(kafka: Kafka, name: string): Promise<boolean> {
  const ranges = await partitionRangesOf(kafka, new Map([[name, "earliest"]]));
  if (ranges.some(({ endOffset }) => endOffset > 0)) return false;
  const set = { "retention.ms": "-1", "retention.bytes": "-1" };
  const [altered] = await kafka.admin().configs.alter([{ type: "topic", name, set }]);
  return altered?.error === undefined;
}

/** Whether it is a table whose rows are meant to stay, although its topic decides that. */
function canLoseRows({ kind, view, window, hasStatedCleanup }: DataSource): boolean {
  return kind === "TABLE" && !view && !window && !hasStatedCleanup;
}

/** What a table loses; undefined if nothing. */
function describeExpiry({ ms, bytes }: { readonly ms: number; readonly bytes: number }): string | undefined {
  if (Number.isFinite(ms)) return `each row that has not changed for ${readableDuration(ms)}`;
  return Number.isFinite(bytes) ? "its oldest rows above retention.bytes" : undefined;
}
