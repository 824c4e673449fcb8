/**
 * The brokers decide where a share group starts and whether it gets aborted records. With Kafka's defaults it skips the
 * existing records and gets aborted ones, so the client stores other values in the settings of the group.
 */
import type { Admin } from "../admin/admin.ts";
import type { CallOptions } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";

export const safeShareGroupConfigs: Readonly<Record<string, string>> = {
  "share.auto.offset.reset": "earliest",
  "share.isolation.level": "read_committed",
};

/** Stores the settings that the group does not have yet. Rejects with the remedy if the user may not. */
export async function completeShareGroupSettings(admin: Admin, name: string, options: CallOptions): Promise<void> {
  await admin.cluster.requireCapability("share groups", `the group ${name}`, options);
  const group = { type: "group", name } as const;
  const keys = Object.keys(safeShareGroupConfigs);
  const [described] = await admin.configs.describe([group], { ...options, keys });
  if (described?.error !== undefined) throw withRemedy(described.error, name, keys);
  const isChosen = (key: string): boolean =>
    described?.configs.some((each) => each.name === key && each.source === "DYNAMIC_GROUP_CONFIG") === true;
  const set = Object.fromEntries(Object.entries(safeShareGroupConfigs).filter(([key]) => !isChosen(key)));
  if (Object.keys(set).length === 0) return;
  const [altered] = await admin.configs.alter([{ ...group, set }], options);
  if (altered?.error !== undefined) throw withRemedy(altered.error, name, Object.keys(set));
}

function withRemedy(error: KafkaError, group: string, keys: readonly string[]): KafkaError {
  const settings = keys.map((key) => `${key}=${safeShareGroupConfigs[key]}`).join(" ");
  const message = `The share group ${group} could skip records or get aborted ones, because its settings cannot be checked or stored: ${error.message}. Run: samsa acls add --allow User:NAME --operation ALTER_CONFIGS --group ${group}\nOr set configureGroup: false, and run: samsa configs alter group ${group} ${settings}`;
  return new KafkaError(error.code, message, { cause: error });
}
