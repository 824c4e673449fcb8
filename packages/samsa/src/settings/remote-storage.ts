/**
 * Where tiered topics are copied to: the settings of Aiven's plug-in for Apache Kafka, so that one server.properties
 * serves both, and `--remote-storage`, which stands for some of them.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { RemoteStorageConfig } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import type { ObjectStore, World } from "@samsa/env";
import { type BrokerConfig, remoteStorageManager } from "@samsa/metadata/configuration";
import { s3PlaceOf, storePlaceIn } from "@samsa/servers/s3-place";
import { S3Store } from "@samsa/servers/s3-store";
import { FolderStore } from "@samsa/tiered";
import { segmentDecryption } from "../remote-storage/segment-decryption.ts";

const folderBackend = "io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage";
const s3Backend = "io.aiven.kafka.tieredstorage.storage.s3.S3Storage";
const enabledKey = "remote.log.storage.system.enable";
const defaultPartitions = 50;

/** The settings for `--remote-storage s3://BUCKET/PREFIX` or `--remote-storage FOLDER`. Throws `StartError`. */
export function remoteStorageSettings(place: string): ReadonlyMap<string, string> {
  const settings = new Map([
    [enabledKey, "true"],
    ["remote.log.storage.manager.class.name", remoteStorageManager],
    // A new replica need not copy what is in the store.
    ["follower.fetch.last.tiered.offset.enable", "true"],
  ]);
  const inStore = storePlaceIn(place);
  if (inStore === undefined) {
    if (place.trim() === "") throw new StartError("--remote-storage requires a folder or s3://BUCKET/PREFIX.");
    settings.set("rsm.config.storage.backend.class", folderBackend);
    settings.set("rsm.config.storage.root", resolve(place));
    return settings;
  }
  const { scheme, bucket, folders } = inStore;
  if (scheme !== "s3" || bucket === "") {
    throw new StartError(`--remote-storage ${place}: only folders and s3://BUCKET/PREFIX are supported.`);
  }
  settings.set("rsm.config.storage.backend.class", s3Backend);
  settings.set("rsm.config.storage.s3.bucket.name", bucket);
  if (folders.length > 0) settings.set("rsm.config.key.prefix", `${folders.join("/")}/`);
  return settings;
}

/** Returns undefined unless remote storage is enabled. Throws `StartError` if its settings cannot be served. */
export function remoteStorageOf(
  config: BrokerConfig,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): RemoteStorageConfig | undefined {
  if (!config.boolean(enabledKey) || !config.list("process.roles").includes("broker")) return undefined;
  const { fixed } = config.layers;
  const text = (key: string): string | undefined => fixed.get(`rsm.config.${key}`)?.trim() || undefined;
  if (text("encryption.enabled")?.toLowerCase() === "true")
    throw new StartError("rsm.config.encryption.enabled=true is not supported yet: Samsa would write plain segments.");
  const ofTopic = (key: string): number | undefined =>
    Number(fixed.get(`rlmm.config.remote.log.metadata.topic.${key}`) ?? NaN) || undefined;
  return {
    open: openerOf(text, environment),
    prefix: text("key.prefix") ?? "",
    decryption: decryptionOf(text),
    topic: {
      partitions: ofTopic("num.partitions") ?? defaultPartitions,
      replicationFactor: ofTopic("replication.factor"),
      minInSyncReplicas: ofTopic("min.isr"),
    },
  };
}

function openerOf(
  text: (key: string) => string | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): (world: World) => ObjectStore {
  const backend = text("storage.backend.class");
  if (backend === folderBackend) {
    const folder = text("storage.root");
    if (folder === undefined) throw missing("storage.root");
    return (world) => new FolderStore(world.files, resolve(folder));
  }
  if (backend === s3Backend) {
    const place = s3PlaceOf(text, environment);
    return () => new S3Store(place);
  }
  const known = `${s3Backend} and ${folderBackend}`;
  if (backend === undefined)
    throw new StartError(
      `${enabledKey}=true requires rsm.config.storage.backend.class: ${known} are supported. --remote-storage sets it.`,
    );
  throw new StartError(`rsm.config.storage.backend.class=${backend} is not supported: ${known} are.`);
}

/** The private keys are read at the start, so that a wrong path is noticed then. */
function decryptionOf(text: (key: string) => string | undefined): RemoteStorageConfig["decryption"] {
  const names =
    text("encryption.key.pairs")
      ?.split(",")
      .map((name) => name.trim()) ?? [];
  if (names.length === 0) return undefined;
  const keys = new Map<string, string>();
  for (const name of names) {
    const setting = `encryption.key.pairs.${name}.private.key.file`;
    const file = text(setting);
    if (file === undefined) throw missing(setting);
    try {
      keys.set(name, readFileSync(file, "utf8"));
    } catch (error) {
      const reason = Error.isError(error) ? error.message : String(error);
      throw new StartError(`rsm.config.${setting}=${file} cannot be read: ${reason}`);
    }
  }
  return segmentDecryption(keys);
}

function missing(key: string): StartError {
  return new StartError(`rsm.config.${key} is missing.`);
}
