/**
 * Downloads a snapshot from the leader for a replica whose log ends before the leader's starts.
 *
 * Invariant: the file gets its final name only when it is complete, durable and valid.
 */
import { completed, type File, type FileSystem } from "@samsa/env";
import type { SnapshotId } from "../raft-client.ts";
import type { SnapshotStore } from "../snapshot-store.ts";

export class SnapshotDownload {
  readonly id: SnapshotId;
  readonly #files: FileSystem;
  readonly #store: SnapshotStore;
  readonly #file: File;
  #position = 0;

  private constructor(parts: { id: SnapshotId; files: FileSystem; store: SnapshotStore; file: File }) {
    this.id = parts.id;
    this.#files = parts.files;
    this.#store = parts.store;
    this.#file = parts.file;
  }

  static async begin(files: FileSystem, store: SnapshotStore, id: SnapshotId): Promise<SnapshotDownload> {
    const file = await files.open(`${store.path(id)}.part`, "write");
    await file.truncate(0);
    return new SnapshotDownload({ id, files, store, file });
  }

  /** The number of bytes downloaded so far. */
  get position(): number {
    return this.#position;
  }

  async add(bytes: Buffer): Promise<void> {
    await completed((done) => this.#file.write([bytes], this.#position, done));
    this.#position += bytes.length;
  }

  /** `check` throws if the content is invalid. */
  async finish<Content>(check: (bytes: Buffer) => Content): Promise<Content> {
    const path = this.#store.path(this.id);
    await completed((done) => this.#file.sync(done));
    await this.#file.close();
    const content = check(await this.#files.readWhole(`${path}.part`));
    await this.#files.rename(`${path}.part`, path);
    await this.#files.syncDirectory(path.slice(0, path.lastIndexOf("/")));
    this.#store.received(this.id);
    return content;
  }

  async abandon(): Promise<void> {
    await this.#file.close();
    await this.#files.remove(`${this.#store.path(this.id)}.part`).catch(() => {});
  }
}
