/**
 * XXH3, the 64-bit hash without a seed, by its specification. Kafka uses it to detect changes of a group's topics.
 *
 * Uses BigInt, which is not a problem because each topic's hash is cached with its image.
 */
import assert from "node:assert";

const secret = Buffer.from(
  "b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671fcb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c" +
    "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364" +
    "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e",
  "hex",
);
const prime32 = [0x9e3779b1n, 0x85ebca77n, 0xc2b2ae3dn] as const;
const prime64 = [
  0x9e3779b185ebca87n,
  0xc2b2ae3d27d4eb4fn,
  0x165667b19e3779f9n,
  0x85ebca77c2b2ae63n,
  0x27d4eb2f165667c5n,
] as const;

const stripeBytes = 64;
const lanes = 8;
/** The offset in the secret increases by this much with each stripe. */
const secretStep = 8;
const lastSecret = secret.length - stripeBytes;
const stripesPerBlock = lastSecret / secretStep;
/** The shortest supported input; Kafka never hashes a shorter one. */
const bytesMin = 4;

const word = (value: bigint): bigint => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint): bigint => word(value << bits) | (value >> (64n - bits));
const secretAt = (at: number): bigint => secret.readBigUInt64LE(at);

/** Returns the hash as a signed number, like Java's long. */
export function xxh3Hash64(input: Buffer): bigint {
  assert(input.length >= bytesMin);
  return BigInt.asIntN(64, hash(input));
}

function hash(input: Buffer): bigint {
  if (input.length <= 8) return hashTo8(input);
  if (input.length <= 16) return hashTo16(input);
  if (input.length <= 128) return hashTo128(input);
  return input.length <= 240 ? hashTo240(input) : hashLong(input);
}

function hashTo8(input: Buffer): bigint {
  const length = input.length;
  const both = BigInt(input.readUInt32LE(length - 4)) | (BigInt(input.readUInt32LE(0)) << 32n);
  const mixer = 0x9fb21c651e98df25n;
  let value = both ^ secretAt(8) ^ secretAt(16);
  value = word((value ^ rotate(value, 49n) ^ rotate(value, 24n)) * mixer);
  value = word((value ^ ((value >> 35n) + BigInt(length))) * mixer);
  return value ^ (value >> 28n);
}

function hashTo16(input: Buffer): bigint {
  const low = input.readBigUInt64LE(0) ^ secretAt(24) ^ secretAt(32);
  const high = input.readBigUInt64LE(input.length - 8) ^ secretAt(40) ^ secretAt(48);
  const swapped = Buffer.alloc(8);
  swapped.writeBigUInt64LE(low);
  return avalanche(word(BigInt(input.length) + swapped.readBigUInt64BE(0) + high + fold(low, high)));
}

/** Combines pairs from both ends towards the middle. */
function hashTo128(input: Buffer): bigint {
  const length = input.length;
  let sum = BigInt(length) * prime64[0];
  for (let pair = Math.ceil(length / 32) - 1; pair >= 0; pair--) {
    sum += mix(input, 16 * pair, 32 * pair) + mix(input, length - 16 * (pair + 1), 32 * pair + 16);
  }
  return avalanche(word(sum));
}

function hashTo240(input: Buffer): bigint {
  const length = input.length;
  let sum = BigInt(length) * prime64[0];
  for (let part = 0; part < 8; part++) sum += mix(input, 16 * part, 16 * part);
  sum = avalanche(word(sum));
  for (let part = 8; part < Math.floor(length / 16); part++) sum += mix(input, 16 * part, 16 * (part - 8) + 3);
  return avalanche(word(sum + mix(input, length - 16, 119)));
}

function hashLong(input: Buffer): bigint {
  const length = input.length;
  const sums = BigUint64Array.of(
    prime32[2],
    prime64[0],
    prime64[1],
    prime64[2],
    prime64[3],
    prime32[1],
    prime64[4],
    prime32[0],
  );
  const stripes = Math.floor((length - 1) / stripeBytes);
  for (let stripe = 0; stripe < stripes; stripe++) {
    const inBlock = stripe % stripesPerBlock;
    accumulate(sums, input, stripe * stripeBytes, inBlock * secretStep);
    if (inBlock === stripesPerBlock - 1) scramble(sums);
  }
  accumulate(sums, input, length - stripeBytes, lastSecret - 7);
  let result = BigInt(length) * prime64[0];
  for (let lane = 0; lane < lanes; lane += 2) {
    const at = 11 + 8 * lane;
    result += fold((sums[lane] as bigint) ^ secretAt(at), (sums[lane + 1] as bigint) ^ secretAt(at + 8));
  }
  return avalanche(word(result));
}

function accumulate(sums: BigUint64Array, input: Buffer, at: number, secretOffset: number): void {
  for (let lane = 0; lane < lanes; lane++) {
    const value = input.readBigUInt64LE(at + 8 * lane);
    const keyed = value ^ secretAt(secretOffset + 8 * lane);
    (sums[lane ^ 1] as bigint) += value;
    (sums[lane] as bigint) += (keyed & 0xffffffffn) * (keyed >> 32n);
  }
}

function scramble(sums: BigUint64Array): void {
  for (let lane = 0; lane < lanes; lane++) {
    const value = sums[lane] as bigint;
    sums[lane] = (value ^ (value >> 47n) ^ secretAt(lastSecret + 8 * lane)) * prime32[0];
  }
}

function mix(input: Buffer, at: number, secretOffset: number): bigint {
  return fold(
    input.readBigUInt64LE(at) ^ secretAt(secretOffset),
    input.readBigUInt64LE(at + 8) ^ secretAt(secretOffset + 8),
  );
}

/** XORs both halves of the product. */
function fold(a: bigint, b: bigint): bigint {
  const product = a * b;
  return word(product) ^ (product >> 64n);
}

function avalanche(value: bigint): bigint {
  const mixed = word((value ^ (value >> 37n)) * 0x165667919e3779f9n);
  return mixed ^ (mixed >> 32n);
}
