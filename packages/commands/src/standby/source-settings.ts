/** The source's settings that are not copied as they are: those of its brokers, and those that Kafka has renamed. */
import { isNoticedByClients } from "@samsa/metadata/configuration";
import { type BackupClient, requireAllSucceeded } from "../backup/backup-client.ts";
import { isRefusal, type Link } from "./link.ts";

interface Setting {
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
}

export interface DifferingSetting {
  readonly name: string;
  readonly source: string | null;
  readonly standby: string | null;
}

const isDefault = ({ source }: Setting): boolean => source === "DEFAULT_CONFIG";

/** Kafka 3.6 split the limit for timestamps into two. Until 4.0 the old key applies where a new one is not set. */
export function withCurrentNames(settings: readonly Setting[]): readonly Setting[] {
  const old = settings.find(({ name }) => name.endsWith("message.timestamp.difference.max.ms"));
  if (old === undefined) return settings;
  const names = ["before", "after"].map((side) => old.name.replace("difference", side));
  const kept = settings.filter((each) => each !== old && !(names.includes(each.name) && isDefault(each)));
  const unset = names.filter((name) => !kept.some((each) => each.name === name));
  return [...kept, ...unset.map((name) => ({ ...old, name }))];
}

/** Compares one broker of each cluster. */
export async function compareBrokerSettings(link: Link): Promise<DifferingSetting[]> {
  try {
    const [theirs, ours] = await Promise.all([brokerSettings(link.source), brokerSettings(link.standby)]);
    return withCurrentNames(theirs).flatMap((setting) => {
      const { name, value } = setting;
      const own = ours.find((each) => each.name === name);
      if (own === undefined || own.value === value || !isNoticedByClients(name)) return [];
      // The defaults for groups differ between releases only by their new features.
      if (name.startsWith("group.") && isDefault(setting) && isDefault(own)) return [];
      return [{ name, source: value, standby: own.value }];
    });
  } catch (error) {
    if (!isRefusal(error)) throw error;
    link.warnOnce("The settings of the brokers are not compared. That needs DESCRIBE_CONFIGS on both clusters.");
    return [];
  }
}

async function brokerSettings(client: BackupClient): Promise<readonly Setting[]> {
  const first = (await client.brokers()).toSorted((a, b) => a - b).slice(0, 1);
  const described = await client.admin.configs.describe(first.map((id) => ({ type: "broker", name: String(id) })));
  return requireAllSucceeded(described).flatMap(({ configs }) => configs);
}

export function differingSettingsNote(settings: readonly DifferingSetting[]): string[] {
  if (settings.length === 0) return [];
  const lines = settings.map(
    ({ name, source, standby }) => `  ${name}: ${source ?? "not set"} in the source, ${standby ?? "not set"} here`,
  );
  return [`These broker settings differ, which clients or new topics may notice:\n${lines.sort().join("\n")}`];
}
