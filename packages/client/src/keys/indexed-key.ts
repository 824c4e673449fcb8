/**
 * Reads one key from ranges of offsets with the brokers' key index, for tools that otherwise scan a topic and filter it.
 * Unlike `history`, it accepts a key in several partitions. It never creates or changes a topic.
 *
 * The caller's ranges end at the last stable offset at the latest, so no open transaction delays a read.
 */
import { permittedTopics } from "../admin/access/permission-checks.ts";
import { Deadline } from "../cluster/deadline.ts";
import type { DeletedRecords } from "../consumer/consumer-options.ts";
import type { Kafka } from "../kafka.ts";
import { type KeyPage, LayoutChangedError, pageRecordsMax, type RawKeyRecord } from "./key-page.ts";
import { checkEnd } from "./key-reader.ts";
import { indexSetting, offersReadKey, readPages } from "./read-pages.ts";

export interface IndexedRange {
  readonly partition: number;
  readonly from: number;
  /** Exclusive. */
  readonly end: number;
}

export interface IndexedPage extends Pick<KeyPage, "records" | "logStartOffset"> {
  /** The `from` of the rest of the range; with `newestFirst`, its `end`. */
  readonly next: number;
}

const requestTimeoutMs = 30_000;

export class IndexedKey {
  readonly #kafka: Kafka;
  readonly #topic: string;
  readonly #key: Buffer;
  readonly #deadline: () => Deadline;
  /** The id of the topic that the earlier pages are from. */
  #topicId: string | undefined;

  private constructor(kafka: Kafka, topic: string, key: Buffer, deadline: () => Deadline) {
    this.#kafka = kafka;
    this.#topic = topic;
    this.#key = key;
    this.#deadline = deadline;
  }

  /** Returns undefined if the topic has no index, so that the scan is the caller's work and not the brokers'. */
  static async open(kafka: Kafka, topic: string, key: Buffer, signal?: AbortSignal): Promise<IndexedKey | undefined> {
    const deadline = (): Deadline => new Deadline(kafka.cluster.world.clock, requestTimeoutMs, signal);
    return (await mayHaveIndex(kafka, topic, deadline())) ? new IndexedKey(kafka, topic, key, deadline) : undefined;
  }

  /** A page can be empty although its range is not over. */
  async page(
    { partition, from, end }: IndexedRange,
    { newestFirst = false, recordsMax = pageRecordsMax } = {},
  ): Promise<IndexedPage> {
    const { cluster } = this.#kafka;
    const topic = this.#topic;
    for (;;) {
      const { id: topicId, partitions } = await cluster.topic(topic, this.#deadline());
      if (topicId !== (this.#topicId ?? topicId)) throw new LayoutChangedError(topic);
      const layout = { topic, topicId, partitionCount: partitions.length, isStrict: false };
      const search = { layout, key: this.#key, deadline: this.#deadline, newestFirst };
      const ranges = [{ partition, from, to: end }];
      const [page] = await readPages(cluster, { ...search, recordsMax: Math.min(recordsMax, pageRecordsMax) }, ranges)
        // New partitions do not change the range.
        .catch((error: unknown) => (error instanceof LayoutChangedError ? [] : Promise.reject(error)));
      if (page === undefined) continue;
      this.#topicId = topicId;
      checkEnd(topic, page, end);
      return { ...page, next: newestFirst ? (page.rest?.to ?? from) : (page.rest?.from ?? end) };
    }
  }

  /** Yields a list after each round of requests, which may be empty. The partitions are merged by timestamp. */
  async *records(
    ranges: readonly IndexedRange[],
    onDeleted: (records: DeletedRecords) => void,
  ): AsyncGenerator<RawKeyRecord[], void> {
    let cursors = ranges.map((range): Cursor => ({ ...range, waiting: [] }));
    const fill = async (cursor: Cursor): Promise<void> => {
      const { partition, from: offset } = cursor;
      const { records, next, logStartOffset: nextOffset } = await this.page(cursor);
      if (nextOffset > offset) onDeleted({ topic: this.#topic, partition, offset, nextOffset });
      cursor.waiting = records.reverse();
      cursor.from = next;
    };
    for (;;) {
      cursors = cursors.filter((cursor) => cursor.waiting.length > 0 || needsPage(cursor));
      if (cursors.length === 0) return;
      await Promise.all(cursors.filter(needsPage).map(fill));
      yield takeInOrder(cursors);
    }
  }
}

interface Cursor extends IndexedRange {
  from: number;
  /** The last one is taken next. */
  waiting: RawKeyRecord[];
}

const needsPage = ({ waiting, from, end }: Cursor): boolean => waiting.length === 0 && from < end;

function takeInOrder(cursors: readonly Cursor[]): RawKeyRecord[] {
  const timeOf = ({ waiting }: Cursor): number => waiting.at(-1)?.timestamp ?? Number.POSITIVE_INFINITY;
  const taken: RawKeyRecord[] = [];
  while (!cursors.some(needsPage)) {
    const record = cursors.reduce((first, each) => (timeOf(each) < timeOf(first) ? each : first)).waiting.pop();
    if (record === undefined) break;
    taken.push(record);
  }
  return taken;
}

/** Most readers may not see a topic's settings. They ask the brokers anyway, which scan if there is no index. */
async function mayHaveIndex(kafka: Kafka, name: string, deadline: Deadline): Promise<boolean> {
  if (!(await offersReadKey(kafka.cluster, deadline))) return false;
  if (!(await permittedTopics(kafka, [name], "DESCRIBE_CONFIGS")).has(name)) return true;
  const options = { ...deadline.remaining, keys: [indexSetting] };
  const [described] = await kafka.admin().configs.describe([{ type: "topic", name }], options);
  return described?.configs?.some((each) => each.name === indexSetting && each.value !== "off") === true;
}
