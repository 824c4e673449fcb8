/**
 * Decompresses deflate streams (RFC 1951) in TypeScript, for platforms without zlib.
 *
 * Invariants: throws only ProtocolError; the output buffer doubles as needed but never exceeds `bytesMax`; never reads
 * beyond the input.
 */
import { decompressedSizeError, malformedCompressedDataError } from "./decompression-errors.ts";

const codeBitsMax = 15;
const endOfBlock = 256;
const lengthBases = [
  3, 4, 5, 6, 7, 8, 9, 10, 11, 13, 15, 17, 19, 23, 27, 31, 35, 43, 51, 59, 67, 83, 99, 115, 131, 163, 195, 227, 258,
];
const lengthExtraBits = [0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3, 3, 4, 4, 4, 4, 5, 5, 5, 5, 0];
/** The order in which the lengths of the code length codes are stored. */
const codeLengthOrder = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];

/** A canonical prefix code: the number of codes of each length, and the symbols ordered by code. */
interface PrefixCode {
  readonly counts: Uint16Array;
  readonly symbols: Uint16Array;
}

function prefixCode(lengths: readonly number[]): PrefixCode {
  const counts = new Uint16Array(codeBitsMax + 1);
  for (const length of lengths) counts[length] = (counts[length] as number) + 1;
  counts[0] = 0;
  const next = new Uint16Array(codeBitsMax + 2);
  let free = 1;
  for (let bits = 1; bits <= codeBitsMax; bits++) {
    free = free * 2 - (counts[bits] as number);
    if (free < 0) throw malformedCompressedDataError("gzip", "a Huffman code is oversubscribed");
    next[bits + 1] = (next[bits] as number) + (counts[bits] as number);
  }
  const symbols = new Uint16Array(lengths.length);
  for (const [symbol, length] of lengths.entries()) {
    if (length === 0) continue;
    const index = next[length] as number;
    symbols[index] = symbol;
    next[length] = index + 1;
  }
  return { counts, symbols };
}

function fixedLengths(): number[] {
  return Array.from({ length: 288 }, (_, symbol) => (symbol < 144 ? 8 : symbol < 256 ? 9 : symbol < 280 ? 7 : 8));
}

const fixedLiterals = prefixCode(fixedLengths());
const fixedDistances = prefixCode(new Array<number>(30).fill(5));

export class DeflateDecoder {
  /** The position of the next input byte; after `run`, the end of the stream. */
  position: number;
  readonly #input: Buffer;
  readonly #bytesMax: number;
  #bits = 0;
  #bitCount = 0;
  #output = Buffer.alloc(0);
  #length = 0;

  constructor(input: Buffer, position: number, bytesMax: number) {
    this.#input = input;
    this.position = position;
    this.#bytesMax = bytesMax;
  }

  run(): Buffer {
    for (let isLast = false; !isLast;) {
      isLast = this.#take(1) === 1;
      const kind = this.#take(2);
      if (kind === 0) this.#stored();
      else if (kind === 1) this.#compressed(fixedLiterals, fixedDistances);
      else if (kind === 2) this.#compressed(...this.#readCodes());
      else throw malformedCompressedDataError("gzip", "invalid block type");
    }
    return this.#output.subarray(0, this.#length);
  }

  /** At most 13 bits. */
  #take(count: number): number {
    while (this.#bitCount < count) {
      const byte = this.#input[this.position];
      if (byte === undefined) throw malformedCompressedDataError("gzip", "the stream is truncated");
      this.#bits |= byte << this.#bitCount;
      this.#bitCount += 8;
      this.position++;
    }
    const taken = this.#bits & ((1 << count) - 1);
    this.#bits >>>= count;
    this.#bitCount -= count;
    return taken;
  }

  #symbol({ counts, symbols }: PrefixCode): number {
    let code = 0;
    let first = 0;
    let index = 0;
    for (let bits = 1; bits <= codeBitsMax; bits++) {
      code |= this.#take(1);
      const count = counts[bits] as number;
      if (code - first < count) return symbols[index + code - first] as number;
      index += count;
      first = (first + count) * 2;
      code *= 2;
    }
    throw malformedCompressedDataError("gzip", "invalid Huffman code");
  }

  /** Makes room for `more` bytes and returns their position. */
  #grow(more: number): number {
    const at = this.#length;
    const needed = at + more;
    if (needed > this.#bytesMax) throw decompressedSizeError("gzip", this.#bytesMax);
    if (needed > this.#output.length) {
      const larger = Buffer.allocUnsafe(Math.min(this.#bytesMax, Math.max(needed, this.#output.length * 2, 1024)));
      this.#output.copy(larger, 0, 0, at);
      this.#output = larger;
    }
    this.#length = needed;
    return at;
  }

  #stored(): void {
    this.#bits = 0;
    this.#bitCount = 0;
    const input = this.#input;
    if (input.length - this.position < 4) throw malformedCompressedDataError("gzip", "a stored block is truncated");
    const length = input.readUInt16LE(this.position);
    if ((length ^ input.readUInt16LE(this.position + 2)) !== 0xffff)
      throw malformedCompressedDataError("gzip", "invalid length of a stored block");
    const start = this.position + 4;
    if (input.length - start < length) throw malformedCompressedDataError("gzip", "a stored block is truncated");
    const to = this.#grow(length);
    input.copy(this.#output, to, start, start + length);
    this.position = start + length;
  }

  #readCodes(): [PrefixCode, PrefixCode] {
    const literalCount = this.#take(5) + 257;
    const distanceCount = this.#take(5) + 1;
    const codeLengthCount = this.#take(4) + 4;
    if (literalCount > 286 || distanceCount > 30) throw malformedCompressedDataError("gzip", "too many symbols");
    const codeLengths = new Array<number>(19).fill(0);
    for (const symbol of codeLengthOrder.slice(0, codeLengthCount)) codeLengths[symbol] = this.#take(3);
    const lengths = this.#readLengths(prefixCode(codeLengths), literalCount + distanceCount);
    if (lengths[endOfBlock] === 0) throw malformedCompressedDataError("gzip", "missing end-of-block code");
    return [prefixCode(lengths.slice(0, literalCount)), prefixCode(lengths.slice(literalCount))];
  }

  #readLengths(code: PrefixCode, count: number): number[] {
    const lengths: number[] = [];
    while (lengths.length < count) {
      const symbol = this.#symbol(code);
      if (symbol < 16) {
        lengths.push(symbol);
        continue;
      }
      const previous = symbol === 16 ? lengths.at(-1) : 0;
      if (previous === undefined) throw malformedCompressedDataError("gzip", "a repeat code has no previous length");
      const times = symbol === 16 ? 3 + this.#take(2) : symbol === 17 ? 3 + this.#take(3) : 11 + this.#take(7);
      if (times > count - lengths.length) throw malformedCompressedDataError("gzip", "too many lengths");
      for (let time = 0; time < times; time++) lengths.push(previous);
    }
    return lengths;
  }

  #compressed(literals: PrefixCode, distances: PrefixCode): void {
    for (;;) {
      const symbol = this.#symbol(literals);
      if (symbol === endOfBlock) return;
      if (symbol < endOfBlock) {
        const to = this.#grow(1);
        this.#output[to] = symbol;
        continue;
      }
      const base = lengthBases[symbol - 257];
      if (base === undefined) throw malformedCompressedDataError("gzip", "invalid length code");
      const length = base + this.#take(lengthExtraBits[symbol - 257] as number);
      const distance = this.#distance(distances);
      if (distance > this.#length)
        throw malformedCompressedDataError("gzip", "a distance points before the start of the output");
      const to = this.#grow(length);
      copyLongMatch(this.#output, to, distance, length);
    }
  }

  #distance(distances: PrefixCode): number {
    const symbol = this.#symbol(distances);
    if (symbol < 2) return symbol + 1;
    if (symbol > 29) throw malformedCompressedDataError("gzip", "invalid distance code");
    const extraBits = (symbol >>> 1) - 1;
    return ((2 + (symbol & 1)) << extraBits) + 1 + this.#take(extraBits);
  }
}

/** Repeats the output from `distance` bytes before `to`. The copied length doubles with each step. */
function copyLongMatch(output: Buffer, to: number, distance: number, length: number): void {
  let there = Math.min(distance, length);
  output.copyWithin(to, to - distance, to - distance + there);
  while (there < length) {
    const count = Math.min(there, length - there);
    output.copyWithin(to + there, to, to + count);
    there += count;
  }
}
