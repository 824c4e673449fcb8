/**
 * The manifest of one backup, in format 1: everything but the records, and the objects that have the records.
 *
 * It is stored as two lines of JSON. The first has the format and the CRC-32C of the second.
 */
import type { Acl, Quota } from "@samsa/client/internals";
import { crc32c } from "@samsa/protocol/records";
import { StartError } from "../calling/start-error.ts";

const format = 1;

export type ConfigValues = Readonly<Record<string, string>>;

/** An object with whole batches as they were fetched. It continues where the previous one of its partition ends. */
export interface BackupDataObject {
  readonly key: string;
  readonly sizeInBytes: number;
  readonly crc: number;
  readonly endOffset: number;
}

export interface PartitionBackup {
  readonly startOffset: number;
  /** The high watermark, so transactions may be open there. */
  readonly endOffset: number;
  /** The last batch's offset, size, leader epoch and CRC in hex, by which the next backup recognises the log. */
  readonly lastBatch: string;
  readonly objects: readonly BackupDataObject[];
}

export interface TopicMetadata {
  readonly name: string;
  readonly id: string;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly isCompacted: boolean;
  readonly configs: ConfigValues;
}

export interface TopicBackup extends TopicMetadata {
  readonly partitions: readonly PartitionBackup[];
}

export interface GroupBackup {
  readonly groupId: string;
  readonly isShareGroup: boolean;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
    readonly metadata: string;
  }[];
}

export interface ResourceConfigBackup {
  readonly type: "broker" | "group" | "client-metrics";
  readonly name: string;
  readonly configs: ConfigValues;
}

/** The bytes are in Base64. */
export interface ScramCredential {
  readonly name: string;
  readonly mechanism: number;
  readonly iterations: number;
  readonly salt: string;
  readonly storedKey: string;
  readonly serverKey: string;
}

export interface BackupManifest {
  /** Counts the backups of a location, from 1. */
  readonly number: number;
  readonly id: string;
  readonly clusterId: string;
  readonly timestamp: number;
  readonly nextProducerId: number;
  /** The values of the settings that a topic does not set itself. */
  readonly topicDefaults: ConfigValues;
  readonly topics: readonly TopicBackup[];
  /** The names of the topics that `--exclude-topics` has left out. */
  readonly excludedTopics?: readonly string[];
  readonly groups: readonly GroupBackup[];
  readonly settings: readonly ResourceConfigBackup[];
  readonly credentials: readonly ScramCredential[];
  readonly acls: readonly Acl[];
  readonly quotas: readonly Quota[];
}

export function encodeBackupManifest(manifest: BackupManifest): Buffer {
  const body = Buffer.from(`${JSON.stringify(manifest)}\n`);
  return Buffer.concat([Buffer.from(`${JSON.stringify({ format, crc: crc32c(body) })}\n`), body]);
}

/** Returns undefined if the bytes are damaged. Throws `StartError` for a later format. */
export function decodeBackupManifest(bytes: Buffer, name: string): BackupManifest | undefined {
  const bodyStart = bytes.indexOf("\n") + 1;
  const [, written, crc] = /^\{"format":(\d+)(?:,"crc":(\d+))?/.exec(bytes.toString("latin1", 0, bodyStart)) ?? [];
  if (Number(written) > format)
    throw new StartError(`${name} has backup format ${written}, and this Samsa reads format ${format}. Upgrade Samsa.`);
  const body = bytes.subarray(bodyStart);
  return Number(crc) === crc32c(body) ? (JSON.parse(body.toString()) as BackupManifest) : undefined;
}

export function backupObjectsOfTopics(topics: readonly TopicBackup[]): BackupDataObject[] {
  return topics.flatMap(({ partitions }) => partitions.flatMap(({ objects }) => objects));
}

export function backupSizeInBytes(topics: readonly TopicBackup[]): number {
  return backupObjectsOfTopics(topics).reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0);
}
