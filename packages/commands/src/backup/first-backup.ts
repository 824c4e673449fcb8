/** Leaves a trace of backups until one has succeeded, so that `samsa health` notices a schedule that has never worked. */
import { KafkaError } from "@samsa/client";
import { failedBackupValue, firstBackupKey, lastBackupKey } from "@samsa/metadata/configuration";
import { resultOrKafkaError } from "../terminal/output.ts";
import type { BackupClient } from "./backup-client.ts";

const allBrokers = { type: "broker", name: "" } as const;

/** Errors of the trace are ignored, because a backup needs no permission to change settings. */
export async function traceFirstBackup(client: BackupClient, backUp: () => Promise<void>): Promise<void> {
  await client.supportingBrokers();
  const { configs } = client.admin;
  const described = await resultOrKafkaError(configs.describe([allBrokers]));
  const keys = KafkaError.is(described) ? undefined : described[0]?.configs?.map(({ name }) => name);
  if (keys === undefined || keys.includes(lastBackupKey)) return backUp();
  const trace = (value: string) =>
    resultOrKafkaError(configs.alter([{ ...allBrokers, set: { [firstBackupKey]: value } }]));
  // A backup that is killed cannot report its failure.
  if (!keys.includes(firstBackupKey)) await trace(String(Math.floor(client.cluster.world.clock.nowMs())));
  try {
    await backUp();
  } catch (error) {
    await trace(failedBackupValue);
    throw error;
  }
  await resultOrKafkaError(configs.alter([{ ...allBrokers, remove: [firstBackupKey] }]));
}
