/**
 * A range of a simulated file. Its bytes are read when they are sent, as by `sendfile`, so a file that changes too
 * early gives wrong bytes here, too.
 */
import type { FileRange } from "../file-system.ts";
import { FileSystemError } from "../file-system.ts";

/** Like `File.readNow`. */
type Read = (target: Buffer, position: number) => number;

export class SimulatedFileRange implements FileRange {
  readonly length: number;
  zeroCopyBytes = 0;
  readonly #position: number;
  readonly #read: Read;
  readonly #failed: (error: FileSystemError) => void;

  constructor(read: Read, position: number, length: number, failed: (error: FileSystemError) => void) {
    this.#read = read;
    this.#position = position;
    this.length = length;
    this.#failed = failed;
  }

  /** Returns the bytes from `from` to `to` of the range. Throws `FileSystemError`, after reporting it. */
  take(from = 0, to = this.length): Buffer {
    const bytes = Buffer.alloc(to - from);
    try {
      this.#read(bytes, this.#position + from);
    } catch (error) {
      if (error instanceof FileSystemError) queueMicrotask(() => this.#failed(error));
      throw error;
    }
    this.zeroCopyBytes += bytes.length;
    return bytes;
  }

  release(): void {}
}
