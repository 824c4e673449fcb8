/**
 * Producer ids from blocks that the controller allocates (KIP-730). The next block is requested before the current one
 * is used up.
 *
 * Invariants: no id is used twice, not even after a crash, since a block is recorded before it is used; one request to
 * the controller is in progress at a time; at most `producerIdWaitersMax` requests wait for it.
 */
import type { ControllerRequests } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import { producerIdPrefetchRatio, producerIdWaitersMax } from "../../limits.ts";

const requestVersion = 0;

export interface ProducerIdResult {
  readonly error: number;
  readonly producerId: number;
}

interface Block {
  readonly end: number;
  readonly prefetchAt: number;
}

export class ProducerIdAllocator {
  readonly #controller: ControllerRequests;
  readonly #brokerId: number;
  readonly #brokerEpoch: () => number;
  #block: Block = { end: 0, prefetchAt: 0 };
  #nextId = 0;
  #prefetched: { start: number; block: Block } | undefined;
  #allocating: Promise<number> | undefined;
  #waiters = 0;

  constructor(options: { controller: ControllerRequests; brokerId: number; brokerEpoch: () => number }) {
    this.#controller = options.controller;
    this.#brokerId = options.brokerId;
    this.#brokerEpoch = options.brokerEpoch;
  }

  async next(): Promise<ProducerIdResult> {
    for (;;) {
      const producerId = this.take();
      if (producerId !== undefined) return { error: errorCode.NONE, producerId };
      if (this.#waiters >= producerIdWaitersMax) return failed(errorCode.COORDINATOR_LOAD_IN_PROGRESS);
      this.#waiters++;
      const error = await this.#request().finally(() => this.#waiters--);
      if (error !== errorCode.NONE) return failed(errorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }
  }

  /** Resolves when an id is available, or when none can be allocated now. */
  async ready(): Promise<void> {
    if (this.#nextId >= this.#block.end && this.#prefetched === undefined) await this.#request();
  }

  /** Returns undefined if no id is available. */
  take(): number | undefined {
    if (this.#nextId >= this.#block.end) this.#takePrefetched();
    const isUsedUp = this.#nextId >= this.#block.end;
    const producerId = isUsedUp ? undefined : this.#nextId++;
    if (this.#nextId >= this.#block.prefetchAt && this.#prefetched === undefined) this.#prefetch();
    return producerId;
  }

  #takePrefetched(): void {
    if (this.#prefetched === undefined) return;
    this.#nextId = this.#prefetched.start;
    this.#block = this.#prefetched.block;
    this.#prefetched = undefined;
  }

  /** An error is ignored here: whoever needs the block requests it again, and gets the error. */
  #prefetch(): void {
    this.#request().catch(() => {});
  }

  #request(): Promise<number> {
    this.#allocating ??= this.#allocate().finally(() => {
      this.#allocating = undefined;
    });
    return this.#allocating;
  }

  /** Resolves with an error code; 0 if a block was allocated. */
  async #allocate(): Promise<number> {
    const response = await this.#controller.allocateProducerIds(
      { brokerId: this.#brokerId, brokerEpoch: this.#brokerEpoch() },
      { apiVersion: requestVersion },
    );
    const { producerIdStart: start, producerIdLen: length } = response;
    if (response.errorCode !== errorCode.NONE) return response.errorCode;
    if (typeof start !== "number" || !Number.isSafeInteger(start + length)) return errorCode.UNKNOWN_SERVER_ERROR;
    const block = { end: start + length, prefetchAt: start + Math.floor(length * producerIdPrefetchRatio) };
    this.#prefetched = { start, block };
    return errorCode.NONE;
  }
}

function failed(error: number): ProducerIdResult {
  return { error, producerId: -1 };
}
