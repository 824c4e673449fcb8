/**
 * Follows one key: its history from the reader, then its new records from the topic's tail.
 *
 * A follower subscribes to the tail first, and notes the tail's positions. It reads the records below them from the
 * index, while its subscription collects the later ones. So there is no gap and no repeat. For example, with the tail at
 * offset 90, the index gives the key's records 12 and 70, and the subscription has collected 95 meanwhile.
 *
 * A subscription is `attached`, `detached` or `failed`. It detaches when its follower is too slow: it drops its records
 * and keeps only the positions, from which the follower starts again.
 */
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { RawRecord } from "../consumer/reading/batches/raw-record.ts";
import {
  type KeyPage,
  LayoutChangedError,
  type RawKeyRecord,
  sizeOfKeyRecord,
  splitKeyError,
  type TopicLayout,
} from "./key-page.ts";
import { verifyKeyPosition } from "./key-position.ts";
import { checkEnd, hashedPartition, type KeyReader, type KeyTarget } from "./key-reader.ts";
import { copyKeyRecord } from "./scan-page.ts";
import type { TailListener, TopicTail } from "./topic-tail.ts";

/** The most that waits for a follower, unless it is a single record. */
const waitingBytesMax = 65_536;

export interface RawFollowOptions {
  /** An offset, or untrusted text that claims to be a result of `formatKeyPosition`. */
  readonly after?: number | string | null | undefined;
  /** Follows only this partition, for callers that place their keys themselves. */
  readonly partition?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface FollowerContext {
  readonly cluster: Cluster;
  readonly reader: KeyReader;
  readonly useTail: (layout: TopicLayout) => TopicTail;
  readonly releaseTail: (tail: TopicTail) => void;
}

type SubscriptionState =
  | { readonly name: "attached" }
  | {
      readonly name: "detached";
      readonly positions: ReadonlyMap<number, number>;
      /** The partition of the first record that was dropped, if any was. */
      readonly droppedFrom: number | undefined;
    }
  | { readonly name: "failed"; readonly error: unknown };

class Subscription implements TailListener {
  readonly key: Buffer;
  readonly layout: TopicLayout;
  readonly partitions: readonly number[];
  readonly #tail: TopicTail;
  readonly #wake: () => void;
  #records: RawKeyRecord[] = [];
  #bytes = 0;
  state: SubscriptionState = { name: "attached" };

  constructor(tail: TopicTail, { key, layout }: KeyTarget, partitions: readonly number[], wake: () => void) {
    this.key = key;
    this.layout = layout;
    this.partitions = partitions;
    this.#tail = tail;
    this.#wake = wake;
    tail.add(this);
  }

  get positions(): Map<number, number> {
    return new Map(this.partitions.map((partition) => [partition, this.#tail.position(partition) ?? 0]));
  }

  take(): RawKeyRecord[] {
    this.#bytes = 0;
    return this.#records.splice(0);
  }

  receive(fetched: RawRecord, partition: number): void {
    const record = copyKeyRecord(fetched, this.layout.topicId, partition, this.key);
    this.#bytes += sizeOfKeyRecord(record);
    if (this.#records.push(record) > 1 && this.#bytes > waitingBytesMax) this.detach();
    else this.#wake();
  }

  detach(): void {
    const { positions } = this;
    for (const { partition, offset } of this.#records.toReversed()) positions.set(partition, offset);
    this.#end({ name: "detached", positions, droppedFrom: this.#records[0]?.partition });
  }

  fail(error: unknown): void {
    this.#end({ name: "failed", error });
  }

  #end(state: SubscriptionState): void {
    this.state = state;
    this.#records = [];
    this.#tail.remove(this);
    this.#wake();
  }
}

export class KeyFollower {
  readonly #context: FollowerContext;
  readonly #key: Buffer;
  readonly #onlyPartition: number | undefined;
  readonly #ending = new AbortController();
  /** Where the caller wants to start, until the key's partition is known. */
  #after: number | string | undefined;
  /** The partition with the key's records, once there is one. */
  #home: { readonly topicId: string; readonly partition: number } | undefined;
  /** By partition, the offset below which all records of the key were yielded or not wanted. */
  readonly #next = new Map<number, number>();
  #topicId: string | undefined;
  #tail: TopicTail | undefined;
  #subscription: Subscription | undefined;
  #wake: (() => void) | undefined;

  constructor(context: FollowerContext, key: Buffer, { after, partition }: RawFollowOptions) {
    this.#context = context;
    this.#key = key;
    this.#after = after ?? undefined;
    this.#onlyPartition = partition;
  }

  /** Ends `records`, and frees everything even if its caller never asks again. */
  end(): void {
    this.#ending.abort();
    this.#subscription?.detach();
    if (this.#tail !== undefined) this.#context.releaseTail(this.#tail);
    this.#tail = undefined;
  }

  /** A list is empty when the follower has read the history. Like a consumer, a follower waits through any outage. */
  async *records(): AsyncGenerator<RawKeyRecord[], void> {
    const { signal } = this.#ending;
    const deadline = new Deadline(this.#context.cluster.world.clock, Number.POSITIVE_INFINITY, signal);
    while (!signal.aborted)
      try {
        const target = await this.#context.reader.target(this.#key, () => deadline);
        const { subscription, ends } = await this.#subscribe(target);
        yield* this.#catchUp(target, ends);
        while (subscription.state.name === "attached") {
          const records = subscription.take().filter((record) => this.#admit(target, record));
          if (records.length > 0) yield records;
          else await new Promise<void>((resolve) => (this.#wake = resolve));
        }
        if (subscription.state.name === "failed") throw subscription.state.error;
        const { positions, droppedFrom } = subscription.state;
        // A search would not find the key's partition again if retention deleted the dropped records.
        if (droppedFrom !== undefined) this.#claim(target, droppedFrom);
        for (const [partition, offset] of positions) this.#advance(partition, offset);
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof LayoutChangedError) || this.#hasLostTopic) throw error;
      }
  }

  /** Whether the follower has a position in a topic that no longer exists. */
  get #hasLostTopic(): boolean {
    const topics = this.#context.cluster.metadata.topics.values();
    return this.#home !== undefined && !topics.some(({ id }) => id === this.#home?.topicId);
  }

  async #subscribe(target: KeyTarget): Promise<{ subscription: Subscription; ends: ReadonlyMap<number, number> }> {
    const { layout } = target;
    const deadline = target.deadline();
    deadline.check();
    if (this.#home !== undefined && this.#home.topicId !== layout.topicId) throw new LayoutChangedError(layout.topic);
    if (this.#topicId !== layout.topicId) this.#next.clear();
    this.#topicId = layout.topicId;
    this.#subscription?.detach();
    const tail = this.#context.useTail(layout);
    if (this.#tail !== undefined) this.#context.releaseTail(this.#tail);
    this.#tail = tail;
    const isKnown = layout.isStrict || this.#onlyPartition !== undefined;
    const partitions = isKnown ? [this.#expectedPartition(target)] : [...Array(layout.partitionCount).keys()];
    while (partitions.some((partition) => tail.position(partition) === undefined))
      await tail.start(partitions, deadline);
    deadline.check();
    this.#subscription = new Subscription(tail, target, partitions, () => this.#wake?.());
    return { subscription: this.#subscription, ends: this.#subscription.positions };
  }

  async *#catchUp(target: KeyTarget, ends: ReadonlyMap<number, number>): AsyncGenerator<RawKeyRecord[], void> {
    const { reader } = this.#context;
    const partition = await this.#locate(target, ends);
    if (partition !== undefined) {
      const [from, to] = [this.#next.get(partition), ends.get(partition) ?? 0];
      const range = { partition, from: from ?? 0, to };
      // An empty range is read too, because the response shows whether the layout holds.
      if (range.from <= to) {
        for await (const records of reader.range(target, range, { isContinued: from !== undefined }))
          yield records.filter((record) => this.#admit(target, record));
      } else {
        const [page] = await reader.pages(target, [{ ...range, to: range.from }]);
        checkEnd(target.layout.topic, page as KeyPage, range.from);
      }
    }
    for (const [each, offset] of ends) this.#advance(each, offset);
    yield [];
  }

  /** Returns the only partition that can have records of the key below `ends`; undefined if none has any. */
  async #locate(target: KeyTarget, ends: ReadonlyMap<number, number>): Promise<number | undefined> {
    const { cluster, reader } = this.#context;
    if (typeof this.#after === "string") {
      const { partition, offset } = await verifyKeyPosition(cluster, target, this.#after);
      this.#startAfter(target, partition, offset);
    }
    if (ends.size > 1) {
      const ranges = Array.from(ends, ([partition, to]) => ({ partition, from: this.#next.get(partition) ?? 0, to }));
      const others = ranges.filter(({ partition }) => partition !== this.#home?.partition);
      for (const partition of await reader.partitionsWithKey(target, others)) this.#claim(target, partition);
    }
    if (typeof this.#after === "number")
      this.#startAfter(target, this.#home?.partition ?? this.#expectedPartition(target), this.#after);
    if (ends.size > 1) return this.#home?.partition;
    if (this.#home !== undefined) this.#claim(target, this.#expectedPartition(target));
    return this.#expectedPartition(target);
  }

  #expectedPartition(target: KeyTarget): number {
    return this.#onlyPartition ?? hashedPartition(target);
  }

  #startAfter(target: KeyTarget, partition: number, offset: number): void {
    this.#claim(target, partition);
    this.#advance(partition, offset + 1);
    this.#after = undefined;
  }

  #claim({ layout: { topic, topicId } }: KeyTarget, partition: number): void {
    this.#home ??= { topicId, partition };
    if (this.#home.partition !== partition) throw splitKeyError(topic, [this.#home.partition, partition]);
  }

  #advance(partition: number, offset: number): void {
    if (offset > (this.#next.get(partition) ?? -1)) this.#next.set(partition, offset);
  }

  /** Returns false for a record that the caller has. The tail can be behind a position that came from elsewhere. */
  #admit(target: KeyTarget, { partition, offset }: RawKeyRecord): boolean {
    this.#claim(target, partition);
    if (offset < (this.#next.get(partition) ?? 0)) return false;
    this.#next.set(partition, offset + 1);
    return true;
  }
}
