/** Refuses a topic that loses records which a table needs, because the next start would have other rows. */
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { CallOptions } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";

export interface TableTopic {
  readonly name: string;
  /** Whether the rows need every record, and not only the last one of each key. */
  readonly needsHistory: boolean;
  /** Whether the rows have the keys of the records. */
  readonly hasLatestRows: boolean;
  /** Whether a partition starts after offset 0. */
  readonly hasLostRecords: boolean;
}

const retentionKeys = ["retention.ms", "retention.bytes"];
const noRetention = retentionKeys.map((key) => `${key}=-1`).join(" ");

/** Rejects with BAD_OPTION, which has the remedy. */
export async function refuseExpiringTopic(kafka: Kafka, topic: TableTopic, options: CallOptions): Promise<void> {
  const reason = findReason(topic, await readSettings(kafka, topic.name, options));
  if (reason !== undefined)
    throw new KafkaError("BAD_OPTION", `${reason}\nIf the table may lack records, set allowExpiry: true.`);
}

function findReason(
  { name, needsHistory, hasLatestRows, hasLostRecords }: TableTopic,
  settings: ReadonlyMap<string, string | null> | undefined,
): string | undefined {
  const policy = settings?.get("cleanup.policy") ?? "";
  const limit = retentionKeys.find((key) => Number(settings?.get(key) ?? -1) >= 0);
  const command = `Run: samsa configs alter topic ${name}`;
  if (needsHistory && policy.includes("compact"))
    return `The table needs every record of ${name}, but that topic is compacted. ${command} cleanup.policy=delete ${noRetention}`;
  if (policy.includes("delete") && limit !== undefined)
    return `The table of ${name} would lose rows, because that topic has ${limit}=${settings?.get(limit)}. ${command} ${hasLatestRows && !needsHistory ? "cleanup.policy=compact" : noRetention}`;
  if (hasLostRecords && needsHistory)
    return `The table needs every record of ${name}, but the first ones were deleted.`;
  if (hasLostRecords && settings === undefined)
    return `The first records of ${name} were deleted, so its rows may expire. Allow this user DESCRIBE_CONFIGS on the topic, so that the table can check its retention.`;
  return undefined;
}

/** Resolves with undefined if the settings cannot be read. */
async function readSettings(
  kafka: Kafka,
  name: string,
  options: CallOptions,
): Promise<ReadonlyMap<string, string | null> | undefined> {
  // Brokers would log a denial.
  if (!(await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS")).has(name)) return undefined;
  const keys = ["cleanup.policy", ...retentionKeys];
  const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], { ...options, keys });
  return found?.configs && new Map(found.configs.map((each) => [each.name, each.value]));
}
