/**
 * The versions of a table's metadata in a store: `metadata/v1.metadata.json` and so on. `version-hint.text` names one for
 * engines that read the files without a catalog.
 *
 * Invariants: a version is written only if there is none with its number, so of two writers that change the same
 * version one has a conflict. The current version is the last one without a gap after the hint, because a writer can die
 * before it has updated the hint.
 */
import { parseJson, printJson } from "@samsa/values";
import { LakeError } from "../lake-error.ts";
import type { TableMetadata } from "./table-metadata.ts";
import type { TableChange, TableMetadataStore, TableVersion } from "./table-versions.ts";
import { applyMetadataUpdates, checkCommitRequirements } from "./updates.ts";
import type { Warehouse } from "./warehouse.ts";

/** Iceberg's default for `write.metadata.previous-versions-max`. */
const loggedVersionsMax = 100;
/**
 * Old versions of the metadata are kept for the log in the newest one, and because a writer that was suspended for a
 * while must not find the number of its next version free again.
 */
const versionsKept = 100;
const versionsMs = 2 * 3_600_000;
/** A version's file has the table's UUID within so many bytes. */
const headBytes = 128;

export class FileMetadataStore implements TableMetadataStore {
  readonly warehouse: Warehouse;
  readonly location: string;
  readonly comparesOnlySnapshots = false;
  /** The versions of one table never change. */
  #last: TableVersion | undefined;

  constructor(warehouse: Warehouse, table: string) {
    this.warehouse = warehouse;
    this.location = warehouse.locationOf(table);
  }

  get last(): TableVersion | undefined {
    return this.#last;
  }

  check(): Promise<void> {
    return this.warehouse.check();
  }

  #urlOf(version: number): string {
    return `${this.location}/metadata/v${version}.metadata.json`;
  }

  async load(): Promise<TableVersion | undefined> {
    const hint = await this.#hint();
    const known = this.#last;
    const isCurrent = known !== undefined && known.number >= hint && (await this.#isStored(known));
    let last = isCurrent ? known : await this.#read(hint > 0 ? hint : (known?.number ?? 0));
    last ??= await this.#newestByList();
    for (let next = await this.#read((last?.number ?? 0) + 1); next !== undefined;) {
      last = next;
      next = await this.#read(last.number + 1);
    }
    this.#last = last;
    if (last !== undefined && hint !== last.number) await this.#writeHint(last.number);
    return last;
  }

  /** Somebody may have deleted the table, and another node may have created one whose versions have the same numbers. */
  async #isStored({ url, metadata }: TableVersion): Promise<boolean> {
    return (await this.warehouse.readIfThere(url, headBytes))?.includes(`"${metadata["table-uuid"]}"`) === true;
  }

  create(metadata: TableMetadata): Promise<TableVersion> {
    return this.#write(1, metadata);
  }

  async commit(version: TableVersion, { requirements = [], updates, nowMs }: TableChange): Promise<TableVersion> {
    checkCommitRequirements(version.metadata, requirements);
    const beforeMs = version.metadata["last-updated-ms"];
    const changed = applyMetadataUpdates(version.metadata, updates, Math.max(nowMs, beforeMs + 1));
    return this.replace(version, changed);
  }

  replace(version: TableVersion, metadata: TableMetadata): Promise<TableVersion> {
    const entry = {
      "metadata-file": version.url,
      "timestamp-ms": version.metadata["last-updated-ms"],
    };
    const log = [...version.metadata["metadata-log"], entry].slice(-loggedVersionsMax);
    return this.#write(version.number + 1, { ...metadata, "metadata-log": log });
  }

  /** Other catalogs have other names for their metadata. */
  mayShareLocation(urls: readonly string[]): boolean {
    return urls.some((url) => numberIn(url) === 0);
  }

  async outdated(urls: readonly string[], nowMs: number): Promise<readonly string[]> {
    const newest = (this.#last?.number ?? 0) - versionsKept;
    const numbers = urls.map(numberIn).filter((number) => number > 0 && number <= newest);
    numbers.sort((a, b) => a - b);
    // The times ascend with the numbers.
    let [first, end] = [0, numbers.length];
    while (first < end) {
      const middle = (first + end) >> 1;
      const metadata = (await this.#read(numbers[middle] ?? 0))?.metadata;
      if ((metadata?.["last-updated-ms"] ?? 0) < nowMs - versionsMs) first = middle + 1;
      else end = middle;
    }
    return numbers.slice(0, first).map((number) => this.#urlOf(number));
  }

  async #write(number: number, metadata: TableMetadata): Promise<TableVersion> {
    const url = this.#urlOf(number);
    const bytes = Buffer.from(printJson(metadata));
    const isOwn =
      (await this.warehouse.writeNew(url, bytes)) ||
      bytes.equals((await this.warehouse.readIfThere(url)) ?? Buffer.of());
    if (!isOwn) throw new LakeError("conflict", `Another writer has changed the table: ${url} already exists.`);
    const version = { number, url, metadata };
    this.#last = version;
    await this.#writeHint(number);
    return version;
  }

  /** Resolves to undefined if there is no such version. */
  async #read(number: number): Promise<TableVersion | undefined> {
    if (number === 0) return undefined;
    const url = this.#urlOf(number);
    const bytes = await this.warehouse.readIfThere(url);
    return bytes && { number, url, metadata: parseJson(bytes.toString()) as TableMetadata };
  }

  get #hintUrl(): string {
    return `${this.location}/metadata/version-hint.text`;
  }

  async #hint(): Promise<number> {
    const text = (await this.warehouse.readIfThere(this.#hintUrl))?.toString().trim() ?? "";
    return /^\d{1,15}$/.test(text) ? Number(text) : 0;
  }

  /** Without it the change counts, too. Whoever loads the table next corrects the hint. */
  async #writeHint(number: number): Promise<void> {
    await this.warehouse.write(this.#hintUrl, Buffer.from(String(number))).catch(() => {});
  }

  /** Old versions are deleted, including the first. So only a list shows that there is no table. */
  async #newestByList(): Promise<TableVersion | undefined> {
    let newest = 0;
    for await (const { key } of this.warehouse.list(`${this.location}/metadata`))
      if (key === this.#urlOf(numberIn(key))) newest = Math.max(newest, numberIn(key));
    return this.#read(newest);
  }
}

/** Returns 0 for another file. */
function numberIn(url: string): number {
  return Number(/\/v(\d+)\.metadata\.json$/.exec(url)?.[1] ?? 0);
}
