/**
 * COUNT_DISTINCT: exact up to 256 values, and an estimate with an error of about 2 % beyond, in 4 KiB for each group.
 *
 * Up to 256 values are stored as 8-byte hashes. Beyond that the state is a HyperLogLog: the first 12 bits of a hash
 * choose one of 4096 registers, which stores the maximum number of leading zeros of the other bits.
 */

import { hash } from "node:crypto";
import { toBufferView } from "@samsa/values";
import { withSortedMaps } from "../../../common/values/maps.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { rowValueType } from "../../../storage/formats/row-bytes.ts";
import { type AggregateFunction, aggregate } from "../sql-function.ts";

const hashSize = 8;
const hashesMax = 256;
const registerBits = 12;
const registerCount = 2 ** registerBits;
const weights = Float64Array.from({ length: 256 }, (_, zeros) => 2 ** -zeros);
/** The registers that were estimated last. */
const last = { registers: Buffer.alloc(registerCount), estimate: 0 };

function hashOf(value: SqlValue): Buffer {
  return hash("sha1", rowValueType.encode([value]), "buffer").subarray(0, hashSize);
}

/** A stored state can have the hash of a map whose entries were not sorted. */
function withValue(state: Uint8Array, value: SqlValue): Uint8Array {
  const sorted = withSortedMaps(value);
  const isCounted = sorted !== value && state.length !== registerCount && hasHash(state, hashOf(value));
  return isCounted ? state : withHash(state, hashOf(sorted));
}

function hasHash(state: Uint8Array, one: Buffer): boolean {
  for (let at = 0; at < state.length; at += hashSize)
    if (state[at] === one[0] && one.compare(state, at, at + hashSize) === 0) return true;
  return false;
}

/** Hashes and registers differ in length. */
function withHash(state: Uint8Array, one: Buffer): Uint8Array {
  if (state.length === registerCount) return withRegister(state, one);
  if (hasHash(state, one)) return state;
  const hashes = Buffer.concat([state, one]);
  if (hashes.length <= hashesMax * hashSize) return hashes;
  reportValueLoss(`A group has more than ${hashesMax} values, so its count is an estimate with an error of about 2 %.`);
  return hashesOf(hashes).reduce<Uint8Array>(withRegister, new Uint8Array(registerCount));
}

function withRegister(registers: Uint8Array, one: Buffer): Uint8Array {
  const bits = one.readBigUInt64BE();
  const index = Number(bits >> BigInt(64 - registerBits));
  const zeros = 64 - registerBits - BigInt.asUintN(64 - registerBits, bits).toString(2).length + 1;
  return zeros > (registers[index] ?? 0) ? registers.with(index, zeros) : registers;
}

function hashesOf(state: Uint8Array): Buffer[] {
  const hashes = toBufferView(state);
  return Array.from({ length: state.length / hashSize }, (_, index) =>
    hashes.subarray(index * hashSize, (index + 1) * hashSize),
  );
}

function merged(one: Uint8Array, other: Uint8Array): Uint8Array {
  // A session is merged into an empty state for each of its rows.
  if (one.length === 0) return other;
  if (other.length !== registerCount) return hashesOf(other).reduce<Uint8Array>(withHash, one);
  if (one.length !== registerCount) return merged(other, one);
  return one.map((zeros, index) => Math.max(zeros, other[index] ?? 0));
}

function countOf(state: Uint8Array): number {
  if (state.length !== registerCount) return state.length / hashSize;
  // Most rows change no register.
  if (!last.registers.equals(state)) {
    last.registers.set(state);
    last.estimate = estimateOf(last.registers);
  }
  return last.estimate;
}

function estimateOf(registers: Buffer): number {
  let sum = 0;
  let empty = 0;
  for (let index = 0; index < registerCount; index++) {
    const zeros = registers[index] as number;
    sum += weights[zeros] as number;
    empty += Number(zeros === 0);
  }
  const estimate = ((0.7213 / (1 + 1.079 / registerCount)) * registerCount ** 2) / sum;
  // For small estimates, linear counting of the empty registers is more accurate.
  const isSmall = estimate <= 2.5 * registerCount && empty > 0;
  return Math.round(isSmall ? registerCount * Math.log(registerCount / empty) : estimate);
}

export const countDistinct: AggregateFunction = aggregate(
  "COUNT_DISTINCT",
  ["T"],
  "BIGINT",
  {
    initial: (): Uint8Array => new Uint8Array(0),
    add: (state: Uint8Array, value: SqlValue) => (value === null ? state : withValue(state, value)),
    merge: merged,
    result: countOf,
  },
  { description: `The number of distinct values: exact up to ${hashesMax}, with an error of about 2 % beyond.` },
);
