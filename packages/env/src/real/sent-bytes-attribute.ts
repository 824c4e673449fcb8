/**
 * Stores with a file how many of its bytes were sent as ranges, because a socket can outlive the process
 * (docs/internals/network.md#zero-copy).
 *
 * The position is an extended attribute, which only `node:ffi` can read. The sticky bit has no effect on a regular file
 * under Linux, and every Node can read it: it distinguishes a file that was never sent from one whose position is
 * unknown.
 */
import fs from "node:fs";
import { loadZeroCopySystemCalls } from "./system-calls.ts";

const stickyBit = 0o1000;
const permissionBits = 0o7777;

export class SentBytesFileAttribute {
  readonly #descriptor: number;
  #position: number | undefined;
  /** Whether this process has stored the attribute and the bit. */
  #isStored = false;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** If the position is unknown, the whole file counts as sent. Throws the error of `fstat`. */
  read(): number {
    this.#position ??= loadZeroCopySystemCalls()?.sentAttribute(this.#descriptor);
    if (this.#position === undefined) {
      const { mode, size } = fs.fstatSync(this.#descriptor);
      this.#position = (mode & stickyBit) === 0 ? 0 : size;
    }
    return this.#position;
  }

  /** Returns false if the mark cannot be stored, so that the bytes must not be sent as a range. Throws like `read`. */
  raise(position: number): boolean {
    const known = this.read();
    if (this.#isStored && position <= known) return true;
    const raised = Math.max(known, position);
    if (!loadZeroCopySystemCalls()?.setSentAttribute(this.#descriptor, raised)) return false;
    this.#position = raised;
    this.#isStored ||= setStickyBit(this.#descriptor);
    return this.#isStored;
  }
}

function setStickyBit(descriptor: number): boolean {
  const { mode } = fs.fstatSync(descriptor);
  if ((mode & stickyBit) !== 0) return true;
  try {
    fs.fchmodSync(descriptor, (mode & permissionBits) | stickyBit);
  } catch {
    return false;
  }
  // Some file systems ignore the change.
  return (fs.fstatSync(descriptor).mode & stickyBit) !== 0;
}
