/**
 * A set of record keys that is searched without creating a string or a buffer for each record.
 *
 * Invariant: `has` is never true for a key that was not added. Of two keys with the same hash, one is forgotten.
 */

const wordBytes = 4;
/** V8 stores such numbers without an object. */
const smallIntegerMask = 0x3fff_ffff;

export class RecordKeySet {
  readonly #byHash = new Map<number, DataView>();
  /** The buffer of the last search. Most searches are in the same one. */
  #bytes: Buffer | undefined;
  #view: DataView = new DataView(new ArrayBuffer(0));

  /** Keeps `key`, which must not change. */
  add(key: Buffer): void {
    const view = viewOf(key);
    this.#byHash.set(hash(view, 0, key.length), view);
  }

  has(bytes: Buffer, start: number, length: number): boolean {
    if (this.#byHash.size === 0 || length < wordBytes) return false;
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#view = viewOf(bytes);
    }
    const view = this.#view;
    const key = this.#byHash.get(hash(view, start, length));
    if (key?.byteLength !== length) return false;
    const last = length - wordBytes;
    for (let at = 0; at < last; at += wordBytes)
      if (key.getInt32(at, true) !== view.getInt32(start + at, true)) return false;
    return key.getInt32(last, true) === view.getInt32(start + last, true);
  }
}

function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** The last word overlaps the one before it, unless the length is a multiple of four. */
function hash(view: DataView, start: number, length: number): number {
  const last = start + length - wordBytes;
  let sum = length;
  for (let at = start; at < last; at += wordBytes) sum = mix(sum, view.getInt32(at, true));
  return last < start ? 0 : mix(sum, view.getInt32(last, true)) & smallIntegerMask;
}

function mix(sum: number, word: number): number {
  const product = Math.imul(sum ^ word, 0x9e37_79b1);
  return product ^ (product >>> 15);
}
