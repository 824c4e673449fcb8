/**
 * The objects of the backups in a folder or a bucket:
 *
 *     manifests/NUMBER.jsonl
 *     records/TOPIC-ID/PARTITION/END-OFFSET.NUMBER.BACKUP-ID[.LINK].log
 *
 * Invariants: no object is ever changed; a backup exists from the moment its manifest does; of two backups with the same
 * number only one gets a manifest; a manifest names only objects with its own number and those of its predecessor,
 * so a backup that can still finish never needs what `prune` deletes.
 */
import { mkdirSync } from "node:fs";
import { type Clock, type ObjectStore, ObjectStoreError, objectContentFromBytes, type World } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import { type OutagePolicy, parseStoreLocation } from "@samsa/stores";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { formatObjectLink, type ObjectLink } from "./interrupted-backups.ts";
import {
  type BackupDataObject,
  type BackupManifest,
  backupObjectsOfTopics,
  decodeBackupManifest,
  encodeBackupManifest,
} from "./manifest.ts";

const manifestPattern = /^manifests\/(\d{10})\.jsonl$/;
const recordsPattern = /^records\/[\w-]{22}\/\d+\/\d{20}\.(\d+)\.[\w-]{22}(?:\.\w+){0,4}\.log$/;
/** The most that S3 deletes with one request. */
const deletionsMax = 1000;

export class BackupLocation {
  readonly url: string;
  readonly clock: Clock;
  readonly #store: ObjectStore;
  readonly #prefix: string;
  readonly #folder: string | undefined;

  /** Sends no request. */
  constructor(world: World, text: string, outage?: OutagePolicy) {
    if (text === "") throw new StartError("The location is empty. Expected a folder or s3://BUCKET/PREFIX.");
    const absolute = text.includes("://") ? text : resolveFromCallerDirectory(text);
    const location = parseStoreLocation(absolute, { environment: process.env, outage });
    this.url = location.folder ?? location.url;
    this.clock = world.clock;
    this.#store = location.open(world);
    this.#prefix = location.prefix;
    this.#folder = location.folder;
  }

  /** Only its owner can read a new folder, because backups contain secrets. */
  createFolder(): void {
    if (this.#folder !== undefined) mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
  }

  /** The numbers of the finished backups, in ascending order. */
  async numbers(): Promise<number[]> {
    const keys = [...(await this.#list("manifests/")).keys()];
    return keys.flatMap((key) => manifestPattern.exec(key)?.slice(1).map(Number) ?? []).toSorted((a, b) => a - b);
  }

  /** The sizes of all objects with records, by key. */
  recordsObjects(): Promise<Map<string, number>> {
    return this.#list("records/");
  }

  async #list(folder: string): Promise<Map<string, number>> {
    const sizes = new Map<string, number>();
    for await (const { key, sizeInBytes } of this.#store.list(this.#prefix + folder))
      sizes.set(key.slice(this.#prefix.length), sizeInBytes);
    return sizes;
  }

  manifestUrl(number: number): string {
    return `${this.url}/${manifestKey(number)}`;
  }

  /** Resolves to undefined if the manifest is damaged. */
  async readManifest(number: number): Promise<BackupManifest | undefined> {
    const manifest = decodeBackupManifest(
      await this.#store.get(this.#prefix + manifestKey(number)),
      this.manifestUrl(number),
    );
    return manifest?.number === number ? manifest : undefined;
  }

  /** Rejects with `StartError` if another backup has finished since this one began. */
  async writeManifest(manifest: BackupManifest): Promise<void> {
    const { number, id } = manifest;
    // Some stores ignore the condition of a write, and others refuse it.
    const isFree = !(await this.numbers()).includes(number);
    const isNew = isFree && (await this.#putNew(this.#prefix + manifestKey(number), encodeBackupManifest(manifest)));
    const isOwn = isNew || (isFree && (await this.readManifest(number))?.id === id);
    // The number may be free again, because a later backup has pruned it.
    if (isOwn && (await this.numbers()).at(-1) === number) return;
    if (isOwn) await this.#store.delete([this.#prefix + manifestKey(number)]);
    throw new StartError(`Another backup to ${this.url} has finished meanwhile, so this one is discarded.`);
  }

  /** Resolves to false if the object may be another writer's. */
  async #putNew(key: string, content: Buffer): Promise<boolean> {
    try {
      return await this.#store.putNew(key, content);
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || error.problem !== "refused") throw error;
      await this.#store.put(key, objectContentFromBytes(content));
      return false;
    }
  }

  /** With `link`, the next backup can use the object if this one is interrupted. */
  async writeRecords(
    backup: Pick<BackupManifest, "number" | "id">,
    { topicId, partition, endOffset }: { topicId: string; partition: number; endOffset: number },
    batches: Buffer,
    link?: ObjectLink,
  ): Promise<BackupDataObject> {
    const crc = crc32c(batches);
    const linked = link === undefined ? "" : `.${formatObjectLink(link, crc)}`;
    const key = `records/${topicId}/${partition}/${String(endOffset).padStart(20, "0")}.${backup.number}.${backup.id}${linked}.log`;
    await this.#store.put(this.#prefix + key, objectContentFromBytes(batches));
    return { key, sizeInBytes: batches.length, crc, endOffset };
  }

  /** Rejects with `StartError` if the object is missing or damaged. */
  async readRecords({ key, sizeInBytes, crc }: BackupDataObject, topic: string): Promise<Buffer> {
    const refusal = (problem: string) =>
      new StartError(
        `The backup is damaged: ${this.url}/${key}, with records of ${topic}, ${problem}.\n--backup NUMBER restores an older backup, and --topics restores other topics.`,
      );
    const batches = await this.#store
      .get(this.#prefix + key, { from: 0, to: sizeInBytes + 1 })
      .catch((error: unknown) => {
        throw error instanceof ObjectStoreError && error.problem === "missing" ? refusal("is missing") : error;
      });
    if (batches.length !== sizeInBytes) throw refusal(`does not have the expected size of ${sizeInBytes} bytes`);
    if (crc32c(batches) !== crc) throw refusal("has a wrong checksum");
    return batches;
  }

  /**
   * Keeps the last `keep` backups up to `latest`, and deletes the objects that none of them needs, also those of
   * interrupted backups. Resolves with the number of deleted backups.
   */
  async prune(latest: number, keep: number): Promise<number> {
    const numbers = (await this.numbers()).filter((number) => number <= latest);
    const expired = numbers.slice(0, -keep);
    await this.#delete(expired.map(manifestKey));
    const unused = new Set((await this.recordsObjects()).keys());
    // Without an expired backup, only interrupted ones have left objects. They had the number of the latest.
    const [lowest, kept] = expired.length === 0 ? [latest, [latest]] : [1, numbers.slice(-keep)];
    for (const key of unused) {
      const number = Number(recordsPattern.exec(key)?.[1]);
      if (!(number >= lowest && number <= latest)) unused.delete(key);
    }
    for (const number of kept) {
      const manifest = await this.readManifest(number);
      if (manifest === undefined)
        throw new StartError(
          `${this.manifestUrl(number)} is damaged. Old backup objects are not deleted until you remove this manifest.`,
        );
      for (const { key } of backupObjectsOfTopics(manifest.topics)) unused.delete(key);
    }
    await this.#delete([...unused]);
    return expired.length;
  }

  async #delete(keys: readonly string[]): Promise<void> {
    for (let at = 0; at < keys.length; at += deletionsMax)
      await this.#store.delete(keys.slice(at, at + deletionsMax).map((key) => this.#prefix + key));
  }
}

function manifestKey(number: number): string {
  return `manifests/${String(number).padStart(10, "0")}.jsonl`;
}
