/** One backup of a location, for a program that restores all of it and shows the result itself. */
import type { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { formatTimestamp, readableSize } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { BackupClient } from "./backup-client.ts";
import { BackupLocation } from "./backup-location.ts";
import { outagePolicyOf, storeTimeoutMsDefault } from "./backup-options.ts";
import { type BackupManifest, backupSizeInBytes } from "./manifest.ts";
import { chosenManifest, writeBackup } from "./restore.ts";
import { verifyBackupRecords } from "./restore-plan.ts";

export interface OpenBackup {
  readonly manifest: BackupManifest;
  /** Its number, its time, its size and its location. */
  readonly title: string;
  /** Reads all records. Rejects with `StartError` if one is damaged. */
  check(): Promise<unknown>;
  /** Resolves with the connectors that were running, and are paused now. */
  restoreInto(kafka: Kafka): Promise<readonly string[]>;
}

/** The node may share its machine with the whole restore. */
const requestTimeoutMs = 120_000;

/** Without a number it opens the latest backup. Rejects with `StartError`. */
export async function openBackup(url: string, number: number | undefined, terminal: Terminal): Promise<OpenBackup> {
  const world = createRealWorld({ logger: silentLogger });
  const options = { bootstrapServer: "", timeout: requestTimeoutMs, storeTimeout: storeTimeoutMsDefault };
  const location = new BackupLocation(world, url, outagePolicyOf(terminal, world.clock, options));
  const manifest = await chosenManifest(location, number);
  const size = readableSize(backupSizeInBytes(manifest.topics));
  return {
    manifest,
    title: `backup ${manifest.number} of ${formatTimestamp(manifest.timestamp)} (${size}) from ${location.url}`,
    check: () => verifyBackupRecords(terminal, location, manifest.topics),
    async restoreInto(kafka) {
      const run = { terminal, location, manifest, options };
      return (await writeBackup(new BackupClient(kafka, options), run)).result.pausedConnectors;
    },
  };
}
