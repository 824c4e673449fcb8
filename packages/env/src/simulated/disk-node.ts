/**
 * Files and directories as the kernel and the disk know them: what processes see (`current`), what survives a power
 * failure (`durable`), and for files the changes in between.
 */
import type { SeededPrng } from "./prng.ts";
import { SparseBytes } from "./sparse-bytes.ts";

type ContentChange = { readonly bytes: Buffer; readonly position: number } | { readonly size: number };

/** What a crash has done to unsynced changes. */
export interface CrashLosses {
  lostWrites: number;
  tornWrites: number;
}

/** `random`: each unsynced change is kept, torn or lost at random. */
export type UnsyncedWritePolicy = "random" | "lost" | "kept";

/** Above this limit, the kernel writes the oldest changes back without a sync. */
const unsyncedBytesMax = 16 * 1024 * 1024;

export class FileInode {
  current = new SparseBytes();
  modifiedMs = 0;
  /** See `File.sentUpTo`. */
  sentUpTo = 0;
  #durable = new SparseBytes();
  #unsynced: ContentChange[] = [];
  #unsyncedBytes = 0;
  /** After a failed sync, some changes will never become durable. */
  #isAbandoned = false;

  /** Whether a crash could change the content. */
  get isAtRisk(): boolean {
    return this.#unsynced.length > 0 || this.#isAbandoned;
  }

  /** Returns a durable copy, like one made by a backup tool. */
  copy(): FileInode {
    const copy = new FileInode();
    copy.current = this.current.copy();
    copy.#durable = this.current.copy();
    copy.modifiedMs = this.modifiedMs;
    return copy;
  }

  write(bytes: Buffer, position: number): void {
    if (bytes.length === 0) return;
    this.current.write(bytes, position);
    this.#remember({ bytes: Buffer.from(bytes), position });
  }

  truncate(size: number): void {
    this.current.truncate(size);
    this.#remember({ size });
  }

  /** Flips one bit at this position, both in the page cache and on the disk. */
  decay(position: number): void {
    this.sync();
    for (const content of [this.current, this.#durable]) {
      const byte = Buffer.alloc(1);
      content.read(byte, position);
      byte.writeUInt8(byte.readUInt8() ^ 1);
      content.write(byte, position);
    }
  }

  #remember(change: ContentChange): void {
    this.#unsynced.push(change);
    if ("bytes" in change) this.#unsyncedBytes += change.bytes.length;
    if (this.#unsyncedBytes > unsyncedBytesMax) this.#writeBack(this.#unsynced.length >> 1);
  }

  #writeBack(count: number): void {
    for (const change of this.#unsynced.splice(0, count)) {
      this.#settle(change);
      if ("bytes" in change) this.#unsyncedBytes -= change.bytes.length;
    }
  }

  #settle(change: ContentChange): void {
    if ("bytes" in change) this.#durable.write(change.bytes, change.position);
    else this.#durable.truncate(change.size);
  }

  sync(): void {
    this.#writeBack(this.#unsynced.length);
  }

  /**
   * After a failed sync, Linux marks the pages as clean, although only some were written. They stay readable, also for
   * later processes, and no sync writes them until they are changed again. The file's size is not in those pages, so the
   * next sync stores it, and the lost bytes are zeros on the disk.
   */
  failSync(prng: SeededPrng): void {
    for (const change of this.#unsynced) {
      if ("size" in change || prng.chance(0.5)) this.#settle(change);
      else this.#isAbandoned = true;
    }
    this.#unsynced = this.#isAbandoned ? [{ size: this.current.size }] : [];
    this.#unsyncedBytes = 0;
  }

  crash(outcome: UnsyncedWritePolicy, prng: SeededPrng, losses: CrashLosses): void {
    const changes = this.#unsynced;
    this.#unsynced = [];
    this.#unsyncedBytes = 0;
    // Usually pages are written in order, but that is not guaranteed.
    const inOrder = prng.chance(0.5);
    const keptInOrder = prng.integer(changes.length + 1);
    for (const [index, change] of changes.entries()) {
      if (outcome === "kept") this.#settle(change);
      else if (outcome === "lost") this.#lose(change, losses);
      else if (inOrder && index !== keptInOrder) {
        if (index < keptInOrder) this.#settle(change);
        else this.#lose(change, losses);
      } else this.#settleByChance(change, prng, losses);
    }
    this.current = this.#durable.copy();
    this.#isAbandoned = false;
  }

  #lose(change: ContentChange, losses: CrashLosses): void {
    if ("bytes" in change) losses.lostWrites++;
  }

  #settleByChance(change: ContentChange, prng: SeededPrng, losses: CrashLosses): void {
    const drawn = prng.integer(4);
    if (drawn === 0) this.#settle(change);
    else if (drawn === 1 || !("bytes" in change) || change.bytes.length === 1) this.#lose(change, losses);
    else {
      const length = 1 + prng.integer(change.bytes.length - 1);
      this.#durable.write(change.bytes.subarray(0, length), change.position);
      losses.tornWrites++;
    }
  }
}

export class DirectoryInode {
  current = new Map<string, SimulatedInode>();
  readonly durable = new Map<string, SimulatedInode>();
  modifiedMs = 0;

  copy(): DirectoryInode {
    const copy = new DirectoryInode();
    for (const [name, node] of this.current) copy.durable.set(name, node.copy());
    copy.current = new Map(copy.durable);
    copy.modifiedMs = this.modifiedMs;
    return copy;
  }
}

export type SimulatedInode = FileInode | DirectoryInode;
