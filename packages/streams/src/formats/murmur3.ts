/**
 * MurmurHash3 with 128 bits, the 64-bit variant (Kafka's `Murmur3.hash128`). A foreign-key join identifies left values
 * by this hash, so that it can ignore responses for an earlier value.
 */
import { MutableUint64 } from "./mutable-uint64.ts";

/** Kafka's seed. Both sides of a join must use the same. */
const seed = 104729;
const blockBytes = 16;
export const murmur3HashSizeBytes = 16;

/** Returns the 16 bytes as they are in subscriptions and responses. */
export function murmur3(bytes: Buffer): Buffer {
  const first = new MutableUint64(0, seed);
  const second = new MutableUint64(0, seed);
  const part = new MutableUint64(0, 0);
  const wholeBytes = bytes.length - (bytes.length % blockBytes);
  for (let at = 0; at < wholeBytes; at += blockBytes) {
    mixFirst(first, part, bytes, at);
    first.rotateLeft(27);
    first.add(second.high, second.low);
    first.multiply(0, 5);
    first.add(0, 0x52dce729);
    mixSecond(second, part, bytes, at);
    second.rotateLeft(31);
    second.add(first.high, first.low);
    second.multiply(0, 5);
    second.add(0, 0x38495ab5);
  }
  if (wholeBytes < bytes.length) {
    const rest = Buffer.alloc(blockBytes);
    bytes.copy(rest, 0, wholeBytes);
    mixFirst(first, part, rest, 0);
    mixSecond(second, part, rest, 0);
  }
  return finish(first, second, bytes.length);
}

function mixFirst(first: MutableUint64, part: MutableUint64, bytes: Buffer, at: number): void {
  part.low = bytes.readInt32LE(at);
  part.high = bytes.readInt32LE(at + 4);
  part.multiply(0x87c37b91, 0x114253d5);
  part.rotateLeft(31);
  part.multiply(0x4cf5ad43, 0x2745937f);
  first.xor(part.high, part.low);
}

function mixSecond(second: MutableUint64, part: MutableUint64, bytes: Buffer, at: number): void {
  part.low = bytes.readInt32LE(at + 8);
  part.high = bytes.readInt32LE(at + 12);
  part.multiply(0x4cf5ad43, 0x2745937f);
  part.swapHalves();
  part.rotateLeft(1);
  part.multiply(0x87c37b91, 0x114253d5);
  second.xor(part.high, part.low);
}

function finish(first: MutableUint64, second: MutableUint64, length: number): Buffer {
  first.xor(0, length);
  second.xor(0, length);
  first.add(second.high, second.low);
  second.add(first.high, first.low);
  spread(first);
  spread(second);
  first.add(second.high, second.low);
  second.add(first.high, first.low);
  const hash = Buffer.allocUnsafe(murmur3HashSizeBytes);
  hash.writeInt32BE(first.high, 0);
  hash.writeInt32BE(first.low, 4);
  hash.writeInt32BE(second.high, 8);
  hash.writeInt32BE(second.low, 12);
  return hash;
}

/**
 * The final mixing step: each bit affects all others. `>>> 1` of the high half equals a shift of the whole word by 33.
 */
function spread(word: MutableUint64): void {
  word.xor(0, word.high >>> 1);
  word.multiply(0xff51afd7, 0xed558ccd);
  word.xor(0, word.high >>> 1);
  word.multiply(0xc4ceb9fe, 0x1a85ec53);
  word.xor(0, word.high >>> 1);
}
