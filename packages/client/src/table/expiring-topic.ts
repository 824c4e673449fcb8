/**
 * A table's topic must keep the records that the rows need, or the next start would have other rows. A table that is
 * there before the topic's first record removes the cluster's retention from it. Any other table refuses the topic,
 * because a mere reader must not change how long the records of others are kept.
 */
import type { Logger } from "@samsa/env";
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { CallOptions } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { readRanges } from "../queue/offset-ranges.ts";

export interface TableTopic {
  readonly name: string;
  /** Whether the rows need every record, and not only the last one of each key. */
  readonly needsHistory: boolean;
  /** Whether the rows have the keys of the records. */
  readonly hasLatestRows: boolean;
  /** Whether a partition starts after offset 0. */
  readonly hasLostRecords: boolean;
  /** Whether the topic was created after the table had loaded. */
  readonly wasMissing: boolean;
}

interface Retention {
  readonly policy: string;
  /** The settings that delete records. */
  readonly limits: readonly { readonly name: string; readonly value: string | null; readonly source: string }[];
}

const retentionKeys = ["retention.ms", "retention.bytes"];
const noRetention = retentionKeys.map((key) => `${key}=-1`).join(" ");

/** Rejects with BAD_OPTION, which has the remedy. */
export async function requireLastingTopic(
  kafka: Kafka,
  topic: TableTopic,
  logger: Logger,
  options: CallOptions,
): Promise<void> {
  const { name, needsHistory, hasLatestRows, hasLostRecords } = topic;
  const retention = await readRetention(kafka, name, options);
  const command = `samsa configs alter topic ${name}`;
  const compaction = hasLatestRows && !needsHistory ? "cleanup.policy=compact" : undefined;
  const [limit] = retention?.limits ?? [];
  if (needsHistory && retention?.policy.includes("compact"))
    refuse(
      `The table needs every record of ${name}, but that topic is compacted. Run: ${command} cleanup.policy=delete ${noRetention}`,
    );
  if (retention !== undefined && limit !== undefined) {
    if (!(await removeRetentionOfNewTopic(kafka, topic, retention, options)))
      refuse(
        `The table of ${name} would lose rows, because that topic has ${limit.name}=${limit.value}. Run: ${command} ${compaction ?? noRetention}`,
      );
    const advice = compaction === undefined ? "" : `. To keep only the latest rows, run: ${command} ${compaction}`;
    logger.warn(`The new topic ${name} now keeps its records for ever, because a table needs them${advice}`);
  }
  if (hasLostRecords && needsHistory)
    refuse(`The table needs every record of ${name}, but the first ones were deleted.`);
  if (hasLostRecords && retention === undefined)
    refuse(
      `The first records of ${name} were deleted, so its rows may expire. Allow this user DESCRIBE_CONFIGS on the topic, so that the table can check its retention.`,
    );
}

function refuse(reason: string): never {
  throw new KafkaError("BAD_OPTION", `${reason}\nIf the table may lack records, set allowExpiry: true.`);
}

/** Resolves with whether it was removed. The topic is not compacted, because other readers may need its history. */
async function removeRetentionOfNewTopic(
  kafka: Kafka,
  { name, wasMissing, hasLostRecords }: TableTopic,
  { limits }: Retention,
  options: CallOptions,
): Promise<boolean> {
  const isChosen = limits.some(({ source }) => source === "DYNAMIC_TOPIC_CONFIG");
  if (isChosen || hasLostRecords || kafka.cluster.isBehindGateway) return false;
  const admin = kafka.admin();
  if (!wasMissing && (await readRanges(admin, name, options)).some(({ end }) => end > 0)) return false;
  const set = Object.fromEntries(limits.map((limit) => [limit.name, "-1"]));
  const [altered] = await admin.configs.alter([{ type: "topic", name, set }], options);
  return altered?.error === undefined;
}

/** Resolves with undefined if the settings cannot be read. */
async function readRetention(kafka: Kafka, name: string, options: CallOptions): Promise<Retention | undefined> {
  // Brokers would log a denial.
  if (!(await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS")).has(name)) return undefined;
  const keys = ["cleanup.policy", ...retentionKeys];
  const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], { ...options, keys });
  if (found?.configs === undefined) return undefined;
  const policy = found.configs.find((each) => each.name === "cleanup.policy")?.value ?? "";
  const limits = found.configs.filter((each) => retentionKeys.includes(each.name) && Number(each.value ?? -1) >= 0);
  return { policy, limits: policy.includes("delete") ? limits : [] };
}
