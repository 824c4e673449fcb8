/** Writes the schemas of a lost registry to `_schemas`, whether or not a registry is running. */
import type { Kafka } from "@samsa/client";
import { type RestoreResult, restoreSchemas } from "../operations/restore-schemas.ts";
import type { SchemasTopicRecord } from "../records/stored-record.ts";
import { defaultSchemasTopic } from "../records/subject-name.ts";
import { RegistryLog } from "../storage/registry-log.ts";
import { createSchemasTopic } from "../storage/schemas-topic.ts";

/** Far below the default of `max.message.bytes`. A larger record gets a batch of its own. */
const batchBytesMax = 256 * 1024;

/** Fences the primary meanwhile, so that it cannot give out an old id. After an error it may be called again. */
export async function restoreRegistry(kafka: Kafka, saved: readonly SchemasTopicRecord[]): Promise<RestoreResult> {
  const { clock, logger } = kafka.cluster.world;
  const log = new RegistryLog({ topic: createSchemasTopic(kafka, defaultSchemasTopic), clock, logger });
  try {
    await log.open();
    await log.becomeWriter();
    const { records, result } = restoreSchemas(log.state, saved);
    for (const batch of batchesOf(records)) await log.write(batch);
    return result;
  } finally {
    await log.close();
  }
}

function batchesOf(records: readonly SchemasTopicRecord[]): SchemasTopicRecord[][] {
  const batches: SchemasTopicRecord[][] = [];
  let bytesLeft = 0;
  for (const record of records) {
    const bytes = Buffer.byteLength(record.key + (record.value ?? ""));
    if (bytes > bytesLeft) {
      batches.push([]);
      bytesLeft = batchBytesMax;
    }
    batches.at(-1)?.push(record);
    bytesLeft -= bytes;
  }
  return batches;
}
