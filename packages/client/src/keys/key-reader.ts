/**
 * Finds the partition of a key, and reads its records page by page.
 *
 * In a strict topic the key's hash names the partition. In any other topic all partitions are searched, because other
 * clients hash differently and new partitions move keys. A key that is in several of them has no order, and fails.
 */
import { murmur2PartitionForKey } from "@samsa/protocol";
import type { Cluster } from "../cluster/cluster.ts";
import type { TopicInfo } from "../cluster/cluster-metadata.ts";
import type { Deadline } from "../cluster/deadline.ts";
import {
  type KeyPage,
  type KeySearch,
  LayoutChangedError,
  lostPositionError,
  type OffsetRange,
  pageRecordsMax,
  type RawKeyRecord,
  splitKeyError,
} from "./key-page.ts";
import { readPages } from "./read-pages.ts";

/** The key that is read, in a topic whose layout is known. */
export type KeyTarget = Pick<KeySearch, "layout" | "key" | "deadline">;

export interface RangeOptions {
  readonly limit?: number | undefined;
  readonly newestFirst?: boolean | undefined;
  /** Whether the caller has the records before the range, so that deleted records within the range are a gap. */
  readonly isContinued: boolean;
}

export class KeyReader {
  readonly #cluster: Cluster;
  readonly #findTopic: (deadline: Deadline) => Promise<TopicInfo>;
  /** A topic can stop being strict, but cannot become so. */
  #strictness: { readonly topicId: string; readonly isStrict: boolean } | undefined;

  constructor(cluster: Cluster, findTopic: (deadline: Deadline) => Promise<TopicInfo>) {
    this.#cluster = cluster;
    this.#findTopic = findTopic;
  }

  /** Sends no request once the topic is known. Each later response shows whether the layout still holds. */
  async target(key: Buffer, deadline: () => Deadline): Promise<KeyTarget> {
    for (;;) {
      const { name: topic, id: topicId, partitions } = await this.#findTopic(deadline());
      const known = this.#strictness?.topicId === topicId ? this.#strictness : undefined;
      const layout = { topic, topicId, partitionCount: partitions.length, isStrict: known?.isStrict ?? false };
      const target = { layout, key, deadline };
      if (known !== undefined) return target;
      await this.pages(target, [{ partition: hashedPartition(target), from: 0, to: 0 }]).catch(ignoreChangedLayout);
    }
  }

  async pages(
    target: KeyTarget,
    ranges: readonly OffsetRange[],
    recordsMax = 1,
    newestFirst = false,
  ): Promise<KeyPage[]> {
    const { topic, topicId, isStrict: wasStrict } = target.layout;
    const pages = await readPages(this.#cluster, { ...target, recordsMax, newestFirst }, ranges);
    const isStrict = pages.every((page) => page.isStrict);
    if (!isStrict || this.#strictness?.topicId !== topicId) this.#strictness = { topicId, isStrict };
    if (wasStrict && !isStrict) throw new LayoutChangedError(topic);
    return pages;
  }

  /** Returns the partition that has the key's records, or that gets its first one. */
  async locate(target: KeyTarget): Promise<number> {
    const { topic, isStrict, partitionCount } = target.layout;
    if (isStrict) return hashedPartition(target);
    const all = Array.from({ length: partitionCount }, (_, partition) => ({ partition, from: 0, to: undefined }));
    const found = await this.partitionsWithKey(target, all);
    if (found.length > 1) throw splitKeyError(topic, found);
    return found[0] ?? hashedPartition(target);
  }

  async partitionsWithKey(target: KeyTarget, ranges: readonly OffsetRange[]): Promise<number[]> {
    const found: number[] = [];
    for (let left = ranges; left.length > 0;) {
      const pages = await this.pages(target, left);
      for (const { partition, records } of pages) if (records.length > 0) found.push(partition);
      left = pages.flatMap(({ records, rest }) => (records.length > 0 ? [] : (rest ?? [])));
    }
    return found;
  }

  /** Yields the key's records in a range, in lists that are not empty. */
  async *range(target: KeyTarget, range: OffsetRange, options: RangeOptions): AsyncGenerator<RawKeyRecord[], void> {
    const { topic } = target.layout;
    const { newestFirst = false } = options;
    let { isContinued, limit: left = Number.POSITIVE_INFINITY } = options;
    for (let next: OffsetRange | undefined = range; next !== undefined && left > 0;) {
      const [page] = (await this.pages(target, [next], Math.min(left, pageRecordsMax), newestFirst)) as [KeyPage];
      left -= page.records.length;
      checkEnd(topic, page, next.to ?? next.from);
      const needsStart = !newestFirst || (page.rest === undefined && left > 0);
      if (isContinued && needsStart && page.logStartOffset > next.from)
        throw lostPositionError(
          topic,
          `the records from offset ${next.from} to ${page.logStartOffset - 1} were deleted`,
        );
      next = page.rest;
      if (page.records.length === 0) continue;
      isContinued ||= !newestFirst;
      yield page.records;
    }
  }
}

/** Throws unless the log reaches the offset, which the reader has seen in it. */
export function checkEnd(topic: string, { partition, endOffset }: KeyPage, offset: number): void {
  if (endOffset < offset)
    throw lostPositionError(
      topic,
      `partition ${partition} has no offset ${offset - 1}, so its log was truncated or replaced`,
    );
}

export function hashedPartition({ key, layout }: KeyTarget): number {
  return murmur2PartitionForKey(key, layout.partitionCount);
}

export function ignoreChangedLayout(error: unknown): void {
  if (!(error instanceof LayoutChangedError)) throw error;
}
