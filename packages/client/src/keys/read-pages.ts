/**
 * Reads the next page of a key from several partitions: with one ReadKey request to each leader that has the API, and
 * by scanning elsewhere. It retries temporary errors.
 *
 * Invariant: the pages belong to the topic that the search's layout describes. Otherwise it throws LayoutChangedError.
 */
import { errorCode } from "@samsa/protocol";
import { readKeyRequest } from "@samsa/protocol/messages/read-key-request";
import {
  type ReadKeyResponsePartitionResult as PartitionResult,
  readKeyResponse,
} from "@samsa/protocol/messages/read-key-response";
import type { Cluster } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { requirePartitionLeader } from "../offsets/list-offsets.ts";
import { createPartitionError } from "../offsets/retriable-errors.ts";
import { type KeyPage, type KeySearch, LayoutChangedError, type OffsetRange, pageBytesMax } from "./key-page.ts";
import { scanPage } from "./scan-page.ts";

const readKeyApi = { request: readKeyRequest, response: readKeyResponse };

export const indexSetting = "samsa.key.index";

/** Asks any broker. In a mixed cluster, the leader of a partition can differ. */
export async function offersReadKey(cluster: Cluster, deadline: Deadline): Promise<boolean> {
  const connection = await cluster.persist("connecting", deadline, () => cluster.connection("any", deadline));
  return connection.offers(readKeyApi);
}

/** How long a broker may hold a request that could not be served at once. Such requests have their own connection. */
const waitMsMax = 500;

/** Returns a page for each range. At least one page has records, or a smaller rest than its range. */
export function readPages(cluster: Cluster, search: KeySearch, ranges: readonly OffsetRange[]): Promise<KeyPage[]> {
  const { topic } = search.layout;
  const deadline = search.deadline();
  let attempts = 0;
  return cluster.persist(`reading a key of ${topic}`, deadline, async () => {
    const waitMs = attempts++ === 0 ? 0 : waitMsMax;
    if (cluster.isOld) await cluster.refresh(deadline);
    checkLayout(cluster, search);
    const byLeader = Map.groupBy(ranges, ({ partition }) => requirePartitionLeader(cluster, topic, partition));
    const reading = Array.from(byLeader, ([broker, led]) => readFromLeader(cluster, search, broker, led, waitMs));
    const pages = (await Promise.all(reading)).flat();
    checkLayout(cluster, search);
    if (pages.some((page) => hasAdvanced(page, ranges))) return pages;
    throw new KafkaError(
      "CONCURRENT_TRANSACTIONS",
      "the key's next record waits for a transaction or for remote storage",
    );
  });
}

function hasAdvanced({ partition, rest }: KeyPage, ranges: readonly OffsetRange[]): boolean {
  const range = ranges.find((each) => each.partition === partition);
  return rest === undefined || rest.from !== range?.from || rest.to !== range.to;
}

function checkLayout({ metadata }: Cluster, { layout }: KeySearch): void {
  const known = metadata.topics.get(layout.topic);
  if (known?.id !== layout.topicId || known.partitions.length !== layout.partitionCount)
    throw new LayoutChangedError(layout.topic);
}

async function readFromLeader(
  cluster: Cluster,
  search: KeySearch,
  broker: number,
  ranges: readonly OffsetRange[],
  maxWaitMs: number,
): Promise<KeyPage[]> {
  const { layout, key, newestFirst, recordsMax } = search;
  const { topic } = layout;
  const deadline = search.deadline();
  const purpose = maxWaitMs === 0 ? "key reads" : "waiting key reads";
  const connection = await cluster.connection({ broker }, deadline, purpose);
  if (!connection.offers(readKeyApi)) {
    // A key may have moved to a partition that the cached metadata lacks.
    const current = (await cluster.uncachedMetadata([topic], deadline)).topics.get(topic);
    checkCurrent(search, current?.id, current?.partitions.length);
    const pages: KeyPage[] = [];
    for (const range of ranges) pages.push(await scanPage(cluster, search, range));
    return pages;
  }
  const partitions = ranges.map(({ partition, from, to = -1 }) => ({
    partition,
    currentLeaderEpoch: -1,
    fromOffset: from,
    toOffset: to,
  }));
  const message = { topic, key, newestFirst, recordsMax, bytesMax: pageBytesMax, maxWaitMs, partitions };
  const response = await deadline.within(
    connection.call(readKeyApi, () => message),
    `broker ${broker} did not respond to ReadKey`,
  );
  for (const { errorCode: code, partition } of response.partitions)
    if (code !== errorCode.NONE) throw createPartitionError(code, `reading a key of ${topic}-${partition}`);
  checkCurrent(search, response.topicId, response.partitionCount);
  return ranges.map((range, index) =>
    pageOf(search, range, response.partitions[index] as PartitionResult, response.isStrict),
  );
}

/** The error lets the client refresh its metadata. It may also be the broker that is behind. */
function checkCurrent({ layout }: KeySearch, topicId: string | undefined, partitionCount: number | undefined): void {
  if (topicId !== layout.topicId || partitionCount !== layout.partitionCount)
    throw new KafkaError("UNKNOWN_TOPIC_ID", `the metadata of ${layout.topic} is out of date`, { retriable: true });
}

function pageOf(search: KeySearch, range: OffsetRange, result: PartitionResult, isStrict: boolean): KeyPage {
  const { partition, from } = range;
  const [next, endOffset] = [Number(result.nextOffset), Number(result.endOffset)];
  const rest = search.newestFirst ? { partition, from, to: next } : { partition, from: next, to: endOffset };
  return {
    partition,
    records: result.records.map(({ offset, timestamp, isLogAppendTime, leaderEpoch, value, headers }) => ({
      topicId: search.layout.topicId,
      partition,
      offset: Number(offset),
      timestamp: Number(timestamp),
      timestampType: isLogAppendTime ? "append" : "create",
      leaderEpoch,
      key: search.key,
      value,
      headers: headers.map((header) => ({ key: header.key.toString(), value: header.value })),
    })),
    logStartOffset: Number(result.logStartOffset),
    endOffset,
    rest: result.isComplete ? undefined : rest,
    isStrict,
  };
}
