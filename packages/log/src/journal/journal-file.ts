/**
 * One of the two files of a journal, with the logs that rely on it. The file is created when it is first needed.
 *
 * Invariant: a file is overwritten only after `free` has made its old frames invalid on the disk. Otherwise a power
 * failure could leave the first of those frames without the releases that followed them.
 */
import { completed, type File, mapConcurrently } from "@samsa/env";
import { asFileSystemError, isDiskFull } from "../files/storage-error.ts";
import type { StorageContext } from "../storage-context.ts";
import { frameHeaderBytes, type Generation, saltBytes, sealFrame } from "./journal-format.ts";
import type { LogSyncer } from "./log-syncer.ts";

export type JournalContext = Pick<StorageContext, "world" | "pool" | "disk" | "reserve" | "names" | "directoryFailed">;

/** A sync costs about twice as much if the file has grown, so the file grows in steps that hold many small frames. */
const growthBytes = 64 * 1024;
const zeros = Buffer.alloc(growthBytes);
/** Copying a larger frame to the page cache takes longer than handing it to the thread pool. */
const ownThreadBytesMax = 128 * 1024;
/** Leaves half of the directory's threads for syncs to the journal itself. */
const flushesAtOnceMax = 4;

export class JournalFile {
  /** The logs that may have entries here, each with the end offset of its last entry. */
  readonly logs = new Map<LogSyncer, number>();
  /** The end of the valid frames. */
  usedBytes = 0;
  /** With the zeros and the old frames after them. */
  sizeInBytes = 0;
  readonly #context: JournalContext;
  readonly #path: string;
  #file: File | undefined;
  #generation: Generation | undefined;

  constructor(context: JournalContext, path: string) {
    this.#context = context;
    this.#path = path;
  }

  /** Resolves when the frame is durable. Rejects with `FileSystemError`. */
  async append(frame: Buffer, generationNumber: number): Promise<void> {
    const { world, disk } = this.#context;
    const file = this.#file ?? (await this.#create());
    this.#generation ??= { number: generationNumber, salt: world.random.bytes(saltBytes) };
    sealFrame(frame, this.#generation);
    const position = this.usedBytes;
    const end = position + frame.length;
    const padding = end > this.sizeInBytes ? growthBytes - (end % growthBytes) : 0;
    const parts = padding > 0 ? [frame, zeros.subarray(0, padding)] : [frame];
    this.sizeInBytes = Math.max(this.sizeInBytes, end + padding);
    if (frame.length <= ownThreadBytesMax && disk.isAppendQuick(frame.length, false))
      disk.timed(frame.length + padding, () => file.writeNow(parts, position));
    else await completed((done) => file.write(parts, position, done));
    await completed((done) => file.sync(done));
    this.usedBytes = end;
  }

  async #create(): Promise<File> {
    const { world, names } = this.#context;
    this.#file = await world.files.open(this.#path, "write");
    await names.run();
    return this.#file;
  }

  /**
   * Flushes the logs that rely on this file, and then makes its frames invalid. With `keepsSpace`, the next generation
   * overwrites the old bytes; otherwise they are removed. Rejects with `FileSystemError`.
   */
  async free({ keepsSpace }: { readonly keepsSpace: boolean }): Promise<void> {
    await mapConcurrently([...this.logs.keys()], flushesAtOnceMax, async (log) => {
      // The log may have been released meanwhile.
      const endOffset = this.logs.get(log);
      if (endOffset !== undefined) await log.flushUpTo(endOffset);
    });
    const file = this.#file;
    if (file !== undefined && this.sizeInBytes > 0) {
      this.sizeInBytes = keepsSpace && (await overwriteFirstHeader(file)) ? this.usedBytes : 0;
      await file.truncate(this.sizeInBytes);
      await completed((done) => file.sync(done));
    }
    this.logs.clear();
    this.usedBytes = 0;
    this.#generation = undefined;
  }

  /** Rejects with `FileSystemError`. */
  async close({ removes }: { readonly removes: boolean }): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    await file?.close();
    if (removes && file !== undefined) await this.#context.world.files.remove(this.#path);
  }
}

/** Resolves with false if the disk is full: file systems that copy on write need space even for this. */
async function overwriteFirstHeader(file: File): Promise<boolean> {
  try {
    await completed((done) => file.write([zeros.subarray(0, frameHeaderBytes)], 0, done));
    return true;
  } catch (error) {
    if (isDiskFull(asFileSystemError(error))) return false;
    throw error;
  }
}
