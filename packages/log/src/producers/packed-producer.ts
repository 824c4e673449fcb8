/**
 * An idle producer's entry as a short string, which takes less than half the memory of its objects. The characters are
 * variable-length integers: when it became idle, its last timestamp, its epochs, and its batches as differences.
 *
 * Invariant: `unpackProducer` returns the entry that was packed.
 */
import { ProducerEntry } from "./producer-entry.ts";

/** The first character of a number has a sign and six bits, and the others have seven bits. */
const more = 0x80;
const negative = 0x40;
const secondMs = 1000;

/** The entry must have no open transaction, and a `lastTimestamp` that is a number. */
export function packProducer(entry: ProducerEntry, idleSinceMs: number): string {
  const codes: number[] = [];
  const lastTimestamp = Number(entry.lastTimestamp);
  writeNumber(codes, Math.ceil(idleSinceMs / secondMs));
  writeNumber(codes, lastTimestamp);
  writeNumber(codes, entry.epoch);
  writeNumber(codes, entry.coordinatorEpoch);
  let previous = { lastSequence: 0, lastOffset: 0 };
  for (const batch of entry.batches) {
    writeNumber(codes, batch.lastSequence - previous.lastSequence);
    writeNumber(codes, batch.lastOffset - previous.lastOffset);
    writeNumber(codes, batch.offsetDelta);
    writeNumber(codes, batch.timestamp - lastTimestamp);
    previous = batch;
  }
  return String.fromCharCode(...codes);
}

export function unpackProducer(producerId: number, packed: string): ProducerEntry {
  const numbers = new NumberReader(packed);
  const entry = new ProducerEntry(producerId);
  numbers.next();
  const lastTimestamp = numbers.next();
  entry.lastTimestamp = lastTimestamp;
  entry.epoch = numbers.next();
  entry.coordinatorEpoch = numbers.next();
  for (let lastSequence = 0, lastOffset = 0; !numbers.isAtEnd;) {
    lastSequence += numbers.next();
    lastOffset += numbers.next();
    entry.keep({ lastSequence, lastOffset, offsetDelta: numbers.next(), timestamp: lastTimestamp + numbers.next() });
  }
  return entry;
}

export function packedIdleSinceMs(packed: string): number {
  return new NumberReader(packed).next() * secondMs;
}

export function packedLastTimestamp(packed: string): number {
  const numbers = new NumberReader(packed);
  numbers.next();
  return numbers.next();
}

/** Divides, because shifts only take 32 bits. */
function writeNumber(codes: number[], value: number): void {
  let left = Math.floor(Math.abs(value) / negative);
  let code = Math.abs(value) - left * negative + (value < 0 ? negative : 0);
  while (left > 0) {
    codes.push(code | more);
    const higher = Math.floor(left / more);
    code = left - higher * more;
    left = higher;
  }
  codes.push(code | 0);
}

class NumberReader {
  readonly #packed: string;
  #at = 0;

  constructor(packed: string) {
    this.#packed = packed;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#packed.length;
  }

  next(): number {
    const first = this.#packed.charCodeAt(this.#at++);
    let value = first % negative;
    for (let code = first, weight = negative; code >= more; weight *= more) {
      code = this.#packed.charCodeAt(this.#at++);
      value += (code % more) * weight;
    }
    return (first & negative) === 0 ? value : -value;
  }
}
