/** The settings of a diskless node that differ from Kafka's defaults. */
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { tablesLocationKey } from "@samsa/servers";

type Settings = ReadonlyMap<string, string>;

const segmentBytes = String(16 * 1024 * 1024);

/** A start downloads the whole directory, so most of these keep it small. */
const defaults: Settings = new Map([
  // Each no-op record would be an object.
  ["metadata.max.idle.interval.ms", "0"],
  ["log.segment.bytes", segmentBytes],
  ["offsets.topic.segment.bytes", segmentBytes],
  ["transaction.state.log.segment.bytes", segmentBytes],
  ["share.coordinator.state.topic.segment.bytes", segmentBytes],
  // Removes all copied segments. With 0 the active segment would be rolled, too.
  ["log.local.retention.bytes", "1"],
  ["log.retention.check.interval.ms", "10000"],
  ["log.segment.delete.delay.ms", "1000"],
  // Producers wait behind the output of compaction.
  ["log.cleaner.io.max.bytes.per.second", String(8 * 1024 * 1024)],
]);

/**
 * `isTablesLocationDefault`: the user has not chosen the location of the tables in `settings`. Throws `StartError`.
 */
export function withDisklessDefaults(settings: Settings, isTablesLocationDefault: boolean): Settings {
  const all = new Map([...defaults, ...settings]);
  const localTables = settings.get(tablesLocationKey);
  if (localTables !== undefined && !isTablesLocationDefault) return all;
  const folder = resolve(localTables ?? "tables");
  if (existsSync(folder) && readdirSync(folder).length > 0)
    throw new StartError(
      `${folder} has tables that would no longer be used, because a diskless node keeps its tables in the store by default. Choose the location explicitly with --tables.`,
    );
  const location = tablesInStore(settings);
  if (location === undefined) all.delete(tablesLocationKey);
  else all.set(tablesLocationKey, location);
  return all;
}

/** Undefined if only `rsm.config.*` specifies how to reach the bucket: the tables use the variables of AWS's tools. */
function tablesInStore(settings: Settings): string | undefined {
  const text = (key: string): string | undefined => settings.get(`rsm.config.${key}`)?.trim() || undefined;
  const tables = `${text("key.prefix") ?? ""}tables`;
  const folder = text("storage.root");
  const bucket = text("storage.s3.bucket.name");
  if (bucket === undefined) return folder && resolve(folder, tables);
  const own = ["storage.s3.endpoint.url", "storage.s3.region", "storage.aws.access.key.id"];
  return own.some((key) => text(key) !== undefined) ? undefined : `s3://${bucket}/${tables}`;
}
