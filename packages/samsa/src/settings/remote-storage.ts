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
import { FolderStore } from "@samsa/tiered";
import type { S3Place } from "../remote-storage/s3-requests.ts";
import { S3Store } from "../remote-storage/s3-store.ts";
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

/** Splits SCHEME://BUCKET/FOLDERS. Returns undefined for the path of a folder. */
export function storePlaceIn(
  text: string,
): { readonly scheme: string; readonly bucket: string; readonly folders: readonly string[] } | undefined {
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//i.exec(text)?.[1]?.toLowerCase();
  if (scheme === undefined) return undefined;
  const [bucket = "", ...path] = text.slice(scheme.length + 3).split("/");
  return { scheme, bucket, folders: path.filter((part) => part !== "") };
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

/** The address and the credentials may also be in the variables that AWS's tools read. */
export function s3PlaceOf(
  text: (key: string) => string | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): S3Place {
  const bucket = text("storage.s3.bucket.name");
  if (bucket === undefined) throw missing("storage.s3.bucket.name");
  // An empty variable counts as not set, as in AWS's tools.
  const variable = (name: string): string | undefined => environment[name]?.trim() || undefined;
  const endpoint = text("storage.s3.endpoint.url") ?? variable("AWS_ENDPOINT_URL_S3") ?? variable("AWS_ENDPOINT_URL");
  if (endpoint !== undefined && !/^https?:$/.test(URL.parse(endpoint)?.protocol ?? ""))
    throw new StartError(`${endpoint} is not a URL of an S3 server: it must begin with http:// or https://.`);
  const accessKeyId = text("storage.aws.access.key.id") ?? variable("AWS_ACCESS_KEY_ID");
  const secretAccessKey = text("storage.aws.secret.access.key") ?? variable("AWS_SECRET_ACCESS_KEY");
  const hasKeys = accessKeyId !== undefined && secretAccessKey !== undefined;
  // The token belongs to the key of the environment. Other keys may be for another server.
  const sessionToken = accessKeyId === variable("AWS_ACCESS_KEY_ID") ? variable("AWS_SESSION_TOKEN") : undefined;
  const isPathStyle = text("storage.s3.path.style.access.enabled");
  // Few servers but AWS's have a host name for each bucket, and its certificates do not cover names with more dots.
  const needsPath = endpoint !== undefined || bucket.includes(".");
  return {
    ...{ bucket, endpoint },
    region: text("storage.s3.region") ?? variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ?? "us-east-1",
    isPathStyle: isPathStyle === undefined ? needsPath : isPathStyle.toLowerCase() === "true",
    credentials: hasKeys
      ? { accessKeyId, secretAccessKey, sessionToken }
      : async () => (await import("../remote-storage/aws-credentials.ts")).findCredentials(),
  };
}
