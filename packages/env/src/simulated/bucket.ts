/**
 * An object store that all hosts of a simulation share. A test decides which requests fail, and how.
 *
 * Invariant: a request of a host that was killed has no further effect.
 */
import type { Clock } from "../clock.ts";
import { sleep } from "../common/sleep.ts";
import {
  type ObjectContent,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreErrorKind,
  type StoredObject,
} from "../object-store.ts";
import { SimulatedClock } from "./clock.ts";
import { CostCounter } from "./costs.ts";

export interface BucketRequest {
  readonly kind: "put" | "get" | "delete" | "list";
  /** The object, or the prefix of a list. */
  readonly key: string;
}

/**
 * `refused` and `unavailable`: the request has no effect. `cut short`: a part of the content was sent. `unanswered`: the
 * request takes effect, but it fails. `late`: it takes half a minute.
 */
export type BucketFault = "refused" | "unavailable" | "cut short" | "unanswered" | "late";

const wayMs = 2;
const lateMs = 30_000;
const partBytes = 4096;

export class SimulatedBucket {
  readonly objects = new Map<string, Buffer>();
  /** Called for each request. */
  faultOf: (request: BucketRequest) => BucketFault | undefined = () => undefined;

  /** The store as the host with this clock uses it. */
  from(clock: Clock): ObjectStore {
    const { objects } = this;
    const counter = counterOf(clock);
    return {
      location: "simulated bucket",
      put: (key, content) =>
        this.#request(clock, { kind: "put", key }, async (isCutShort) => {
          const bytes = await read(content, isCutShort);
          counter.countBytes("networkBytes", bytes.length);
          if (!isCutShort) objects.set(key, bytes);
        }),
      putNew: (key, content) =>
        this.#request(clock, { kind: "put", key }, async (isCutShort) => {
          countContent(counter, content);
          if (objects.has(key)) return false;
          if (!isCutShort) objects.set(key, Buffer.from(content));
          return true;
        }),
      get: (key, { from, to } = { from: 0, to: Number.POSITIVE_INFINITY }) =>
        this.#request(clock, { kind: "get", key }, async () => {
          const bytes = objects.get(key);
          if (bytes === undefined) throw failure("missing", key);
          const content = Buffer.from(bytes.subarray(from, to));
          countContent(counter, content);
          return content;
        }),
      delete: async (keys) => {
        for (const key of keys)
          await this.#request(clock, { kind: "delete", key }, async () => void objects.delete(key));
      },
      list: (prefix) => this.#list(clock, prefix),
    };
  }

  async *#list(clock: Clock, prefix: string): AsyncIterable<StoredObject> {
    const found = await this.#request(clock, { kind: "list", key: prefix }, async () =>
      [...this.objects].filter(([key]) => key.startsWith(prefix)).sort(([one], [other]) => (one < other ? -1 : 1)),
    );
    for (const [key, { length }] of found) yield { key, sizeInBytes: length };
  }

  async #request<T>(clock: Clock, request: BucketRequest, work: (isCutShort: boolean) => Promise<T>): Promise<T> {
    const fault = this.faultOf(request);
    const counter = counterOf(clock);
    const roundTrip = counter.nextRoundTrip;
    counter.costs.bucketRequests++;
    try {
      await sleep(clock, fault === "late" ? lateMs : wayMs);
      if (fault === "refused" || fault === "unavailable") throw failure(fault, request.key);
      const result = await work(fault === "cut short");
      await sleep(clock, wayMs);
      if (fault === "cut short" || fault === "unanswered") throw failure("unavailable", request.key);
      return result;
    } finally {
      counter.endRoundTrip(roundTrip);
    }
  }
}

function counterOf(clock: Clock): CostCounter {
  return clock instanceof SimulatedClock ? clock.counter : new CostCounter();
}

function countContent(counter: CostCounter, content: Uint8Array): void {
  counter.countBytes("networkBytes", content.length);
  counter.countBuffer(content.length);
}

async function read(content: ObjectContent, isCutShort: boolean): Promise<Buffer> {
  const bytes = Buffer.alloc(content.sizeInBytes);
  const end = isCutShort ? bytes.length / 2 : bytes.length;
  for (let at = 0; at < end; at += partBytes) await content.read(bytes.subarray(at, at + partBytes), at);
  return bytes;
}

function failure(problem: ObjectStoreErrorKind, key: string): ObjectStoreError {
  return new ObjectStoreError(problem, `${key}: ${problem}`);
}
