/**
 * Reference-counted memory (docs/internals/architecture.md, rule 2). A buffer is taken from a pool with one reference.
 * Each further user (a request in progress, a file write, a batch in the tail cache, a socket write) retains it and
 * releases it when done. At zero references it returns to the pool.
 *
 * Invariants: `bytes` must not be used after the last release; releasing too often fails an assertion.
 */
export interface SharedBuffer {
  /** Has exactly the requested length. */
  readonly bytes: Buffer;
  retain(): void;
  release(): void;
}

export interface BufferPool {
  /** Returns a buffer of `length` bytes with one reference and undefined content. */
  take(length: number): SharedBuffer;
  /** The number of buffers that are in use. */
  readonly outstanding: number;
  /** The size of all buffers, in use or pooled. */
  readonly bytesHeld: number;
}
