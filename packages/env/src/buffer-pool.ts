/**
 * The implementation of `SharedBuffer`: reuses memory outside the JavaScript heap, by size class. Allocating and
 * collecting a new 128 KiB buffer for every request would cost more than reading it from the socket.
 *
 * Size classes are quarter steps between powers of two (64 KiB, 80, 96, 112, 128 …), so usually at most a quarter of a
 * buffer is unused. Buffers above `pooledBytesMax` are allocated with their exact size and freed at their last release.
 * Large buffers come from the pool's region first, if it has one.
 *
 * Invariants: each use has its own `SharedBuffer` object, so a late release cannot affect the next user's count;
 * `bytesHeld` includes every buffer from its allocation until it is freed; unused buffers are kept only while
 * those outside the region are within `bytesMax`.
 */
import assert from "node:assert";
import { BufferRegion } from "./buffer-region.ts";
import type { BufferPool, SharedBuffer } from "./shared-buffer.ts";

const smallestClassBytes = 256;
/** Holds a follower's fetch, or a producer's backlog in one request. Allocating these causes full garbage collections. */
const pooledBytesMax = 64 * 1024 * 1024;
const smallestPower = Math.log2(smallestClassBytes);
const classCount = (Math.log2(pooledBytesMax) - smallestPower) * 4 + 1;
/** The region has at most a few hundred buffers of this size, so a linear search is quick. */
const regionBufferBytesMin = 256 * 1024;
/** Stand for a size class. */
const unpooled = -1;
const inRegion = -2;
const poisonByte = 0xdb;

export interface BufferPoolOptions {
  /** While more bytes are held, released buffers are freed instead of kept. */
  readonly bytesMax: number;
  /** The size of the region for large buffers, in addition to `bytesMax`. The default is none. */
  readonly regionBytes?: number;
  /** Overwrites each buffer when it is taken and released, so that tests detect uses after the release. */
  readonly poison?: boolean;
}

export function createBufferPool(options: BufferPoolOptions): BufferPool {
  return new ClassedBufferPool(options);
}

/** Returns the size class for `length` bytes; there are four for each power of two. */
function classOf(length: number): number {
  if (length <= smallestClassBytes) return 0;
  const power = 31 - Math.clz32(length - 1);
  const quarter = (length - 1) >>> (power - 2);
  return (power - smallestPower) * 4 + (quarter - 4) + 1;
}

function classBytes(index: number): number {
  return (smallestClassBytes * (4 + (index & 3)) * 2 ** (index >>> 2)) / 4;
}

/** The unused buffers of a size class, the oldest first. */
interface FreeList {
  readonly buffers: Buffer[];
  /** For each buffer, the number of the pool's releases before its own. */
  readonly releasedAt: number[];
}

class ClassedBufferPool implements BufferPool {
  outstanding = 0;
  /** The size of the buffers outside the region. */
  #classedBytes = 0;
  readonly #region: BufferRegion;
  readonly #bytesMax: number;
  readonly #poison: boolean;
  readonly #free: FreeList[] = Array.from({ length: classCount }, () => ({ buffers: [], releasedAt: [] }));
  #releases = 0;

  constructor(options: BufferPoolOptions) {
    assert(options.bytesMax >= 0);
    this.#bytesMax = options.bytesMax;
    this.#region = new BufferRegion(options.regionBytes ?? 0);
    this.#poison = options.poison ?? false;
  }

  get bytesHeld(): number {
    return this.#classedBytes + this.#region.touchedBytes;
  }

  take(length: number): SharedBuffer {
    assert(Number.isSafeInteger(length) && length >= 0, "the buffer length must be a non-negative integer");
    const range = length >= regionBufferBytesMin ? this.#region.take(length) : undefined;
    if (range !== undefined) return this.#lend(range, length, inRegion);
    const index = length <= pooledBytesMax ? this.#classFor(length) : unpooled;
    const free = index >= 0 ? this.#free[index] : undefined;
    free?.releasedAt.pop();
    return this.#lend(free?.buffers.pop() ?? this.#allocate(index >= 0 ? classBytes(index) : length), length, index);
  }

  #lend(memory: Buffer, length: number, index: number): SharedBuffer {
    if (this.#poison) memory.fill(poisonByte);
    this.outstanding++;
    return new CountedBuffer(this, memory, length, index);
  }

  /** A full pool rather uses a buffer of up to twice the size, because replacing buffers causes full collections. */
  #classFor(length: number): number {
    const own = classOf(length);
    if (this.#classedBytes + length <= this.#bytesMax) return own;
    for (let index = own; index <= own + 4; index++) if (this.#free[index]?.buffers.length) return index;
    return own;
  }

  #allocate(sizeInBytes: number): Buffer {
    if (this.#classedBytes + sizeInBytes > this.#bytesMax)
      this.#evictPooled(this.#classedBytes + sizeInBytes - this.#bytesMax);
    this.#classedBytes += sizeInBytes;
    return Buffer.allocUnsafeSlow(sizeInBytes);
  }

  /** Frees the buffers that were unused for longest, because the sizes of an earlier load would displace today's. */
  #evictPooled(bytes: number): void {
    for (let left = bytes; left > 0;) {
      let oldest: FreeList | undefined;
      for (const free of this.#free)
        if ((free.releasedAt[0] ?? Infinity) < (oldest?.releasedAt[0] ?? Infinity)) oldest = free;
      if (oldest === undefined) return;
      oldest.releasedAt.shift();
      const { length } = oldest.buffers.shift() as Buffer;
      this.#classedBytes -= length;
      left -= length;
    }
  }

  takeBack(memory: Buffer, index: number): void {
    this.outstanding--;
    if (this.#poison) memory.fill(poisonByte);
    if (index === inRegion) {
      this.#region.release(memory);
      return;
    }
    const free = index >= 0 && this.#classedBytes <= this.#bytesMax ? this.#free[index] : undefined;
    if (free === undefined) this.#classedBytes -= memory.length;
    free?.buffers.push(memory);
    free?.releasedAt.push(this.#releases++);
  }
}

class CountedBuffer implements SharedBuffer {
  readonly bytes: Buffer;
  readonly #pool: ClassedBufferPool;
  readonly #memory: Buffer;
  readonly #class: number;
  #owners = 1;

  constructor(pool: ClassedBufferPool, memory: Buffer, length: number, index: number) {
    this.#pool = pool;
    this.#memory = memory;
    this.#class = index;
    this.bytes = memory.length === length ? memory : memory.subarray(0, length);
  }

  retain(): void {
    assert(this.#owners > 0, "cannot retain a buffer that was released");
    this.#owners++;
  }

  release(): void {
    assert(this.#owners > 0, "a buffer was released more often than it was retained");
    if (--this.#owners === 0) this.#pool.takeBack(this.#memory, this.#class);
  }
}
