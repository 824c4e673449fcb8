/** Refuses the metadata directory of a Kafka before 4.3, before anything is written to it. */
import { StartError } from "@samsa/commands/calling";
import type { World } from "@samsa/env";
import { lowestMetadataVersion, type MetadataRecord, metadataRecordSerde, oldKafkaReason } from "@samsa/metadata";
import { metadataVersionFeatureName } from "@samsa/metadata/releases";
import { findLastStoredRecord, readBootstrapCheckpoint } from "@samsa/raft";

function metadataVersionIn(record: MetadataRecord | undefined): number | undefined {
  const isLevel = record?.type === "FeatureLevelRecord" && record.message.name === metadataVersionFeatureName;
  return isLevel ? record.message.featureLevel : undefined;
}

/** Only for a controller, which could not write the records of that level. Throws `StartError`. */
export async function refuseOldKafkaDirectory(world: World, directory: string): Promise<void> {
  const hasVersion = (record: MetadataRecord) => metadataVersionIn(record) !== undefined;
  const bootstrap = await readBootstrapCheckpoint(world, directory, metadataRecordSerde);
  const formatted = metadataVersionIn(bootstrap?.find(hasVersion));
  // The log is only read if an older release has formatted the directory.
  if (formatted === undefined || formatted >= lowestMetadataVersion) return;
  const level = metadataVersionIn(await findLastStoredRecord(world, directory, metadataRecordSerde, hasVersion));
  if (level !== undefined && level < lowestMetadataVersion)
    throw new StartError(`${directory} is left unchanged: ${oldKafkaReason(level)}.`);
}
