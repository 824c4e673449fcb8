/**
 * The invariants of every simulated run, by name. Each is checked when it could be violated: at every response, read,
 * restart and stop.
 *
 * Kafka's durability guarantees with one replica: after a process was killed, everything acknowledged is there, because
 * it was in the page cache; after a power failure, a valid prefix of each log is there, with everything that had been
 * flushed; what the controller acknowledged was synced, and is always there.
 */
import assert from "node:assert";
import type { BufferPool } from "@samsa/env";
import type { FaultKind } from "@samsa/env/simulated";
import { faultKinds } from "@samsa/env/simulated";
import { imageToRecords, type MetadataImage } from "@samsa/metadata/image";
import type { PendingPromises } from "./pending.ts";
import type { SentBatch, SentRecord } from "./sent-records.ts";

/** Acknowledged records survive every end of the process except a power failure. */
export function acknowledgedIsKept(log: string, acknowledgedEnd: number, logEnd: number): void {
  assert(
    logEnd >= acknowledgedEnd,
    `acknowledged is kept: ${log} ends at ${logEnd}, acknowledged up to ${acknowledgedEnd}`,
  );
}

/** Flushed records (after a clean stop, or with flush.messages=1) survive a power failure. */
export function flushedIsKept(log: string, flushedEnd: number, logEnd: number): void {
  assert(logEnd >= flushedEnd, `flushed is kept: ${log} ends at ${logEnd}, flushed up to ${flushedEnd}`);
}

/**
 * A record that was acknowledged or read at an offset stays there. After a power failure this holds for the remaining
 * prefix of the log.
 */
export function offsetsKeepTheirRecords(log: string, offset: number, known: string | undefined, found: string): void {
  assert(
    known === undefined || known === found,
    `offsets keep their records: ${log} had ${known} at ${offset}, now it has ${found}`,
  );
}

/** Offsets increase by one, without gaps or duplicates. */
export function offsetsWithoutGaps(log: string, expected: number, offset: number): void {
  assert.equal(offset, expected, `offsets without gaps: ${log} continues at ${offset}, expected ${expected}`);
}

/** Every record that is read was sent, and is unchanged. */
export function noUnsentRecordAppears(
  log: string,
  offset: number,
  sent: SentRecord | undefined,
  found: SentRecord,
): void {
  assert(sent !== undefined, `none invented: ${log} has at ${offset} what nobody sent: ${found.id}`);
  const isSame =
    found.value === sent.value &&
    found.key === sent.key &&
    found.timestamp === sent.timestamp &&
    found.headers.join() === sent.headers.join();
  assert(isSame, `none invented: ${log} changed what was sent at ${offset}`);
}

/** A batch that was refused permanently is not in the log, unless the storage failed. */
export function rejectedRecordsAreAbsent(log: string, offset: number, batch: SentBatch): void {
  assert(batch.outcome !== "refused", `refused is not there: ${log} has at ${offset} a record of a refused batch`);
}

/**
 * The records of one producer (of one connection, if it is not idempotent) are in the order in which they were sent,
 * without duplicates. `before`: the number of this producer's last record at a lower offset.
 */
export function orderKept(log: string, offset: number, before: number | undefined, record: SentRecord): void {
  const fits = before === undefined || record.number > before;
  assert(
    fits,
    `order kept: ${log} has at ${offset} record ${record.number} of ${record.order} behind record ${before}`,
  );
}

/** The offsets in a response are above all those acknowledged to the same producer before. */
export function acknowledgedOffsetsRise(log: string, before: number, baseOffset: number): void {
  assert(baseOffset > before, `acknowledged offsets rise: ${log} gave ${baseOffset} after ${before}`);
}

/** A producer id is never allocated twice. */
export function producerIdsAreNew(given: ReadonlySet<number>, producerId: number): void {
  assert(producerId >= 0 && !given.has(producerId), `producer ids are new: ${producerId} was given before`);
}

/** The offset found by timestamp is that of the first record with at least that timestamp. */
export function timestampLookupsAreCorrect(
  log: string,
  timestamp: number,
  found: { readonly offset: number; readonly timestamp: number },
  timestampAt: (offset: number) => number | undefined,
): void {
  const at = timestampAt(found.offset);
  assert(
    found.timestamp >= timestamp && (at === undefined || at === found.timestamp),
    `first by time: ${log} at ${timestamp}`,
  );
  for (let offset = 0; offset < found.offset; offset++) {
    const earlier = timestampAt(offset);
    assert(earlier === undefined || earlier < timestamp, `first by time: ${log} has ${timestamp} at ${offset} already`);
  }
}

/**
 * After any restart, replay gives the same image: features, topics, partitions, configurations. Leaders and
 * registrations may change, but epochs never decrease, and producer id blocks are never allocated twice. `undecided`:
 * topics whose last request got no response.
 */
export function sameImageAfterRestart(
  before: MetadataImage,
  after: MetadataImage,
  undecided: ReadonlySet<string>,
): void {
  const partitions = knownPartitions(before);
  const [linesAfter, linesBefore] = [after, before].map((image) => lasting(image, undecided, partitions));
  assert.deepEqual(linesAfter, linesBefore, "same image after restart");
  assert(
    after.provenance.lastContainedOffset > before.provenance.lastContainedOffset,
    "same image after restart: offsets",
  );
  assert((after.nextProducerId ?? 0) >= (before.nextProducerId ?? 0), "same image after restart: producer ids");
  for (const topic of before.topics.byName.values()) {
    for (const [index, partition] of topic.partitions) {
      const now = after.topics.partition(topic.id, index);
      if (now === undefined) continue;
      const rose = now.leaderEpoch >= partition.leaderEpoch && now.partitionEpoch >= partition.partitionEpoch;
      assert(rose, `same image after restart: epochs of ${topic.name}-${index} went back`);
    }
  }
}

const unassignedDirectory = "AAAAAAAAAAAAAAAAAAAAAQ";

/** The partitions whose log directory is in the image; for others, a restart may add it. */
function knownPartitions(image: MetadataImage): ReadonlySet<string> {
  const known = new Set<string>();
  for (const { id, partitions } of image.topics.byName.values()) {
    for (const [index, { directories }] of partitions) {
      if (!directories.includes(unassignedDirectory)) known.add(`${id}-${index}`);
    }
  }
  return known;
}

/** Returns the records of an image that a restart must not change, as text. */
function lasting(image: MetadataImage, undecided: ReadonlySet<string>, partitions: ReadonlySet<string>): string[] {
  const lines: string[] = [];
  for (const { type, version, message } of imageToRecords(image)) {
    if (type === "TopicRecord") {
      if (!undecided.has(message.name)) lines.push(`topic ${message.name} ${message.topicId}`);
    } else if (type === "PartitionRecord") {
      const name = image.topics.topicById(message.topicId)?.name ?? "";
      const isKnown = partitions.has(`${message.topicId}-${message.partitionId}`);
      const replicas = `${message.replicas.join(",")}${isKnown ? ` in ${message.directories.join(",")}` : ""}`;
      if (!undecided.has(name)) lines.push(`partition ${name}-${message.partitionId}: ${replicas}`);
    } else if (type === "ConfigRecord") {
      if (!undecided.has(message.resourceName)) lines.push(JSON.stringify(message));
    } else if (type === "FeatureLevelRecord") lines.push(`${type} ${version} ${JSON.stringify(message)}`);
  }
  return lines;
}

/** A topic whose creation was acknowledged exists with that id; one whose deletion was acknowledged does not. */
export function acknowledgedTopicsAreKept(
  image: MetadataImage,
  confirmed: ReadonlyMap<string, string | undefined>,
  undecided: ReadonlySet<string>,
): void {
  for (const [name, id] of confirmed) {
    if (undecided.has(name)) continue;
    assert.equal(image.topics.topic(name)?.id, id, `answered topics are kept: ${name}`);
  }
}

/** After a start, each partition in the image has its log. */
export function everyPartitionIsServed(
  image: MetadataImage,
  served: readonly { readonly topicId: string; readonly partition: number }[],
): void {
  const here = new Set(served.map(({ topicId, partition }) => `${topicId}-${partition}`));
  for (const { id, name, partitions } of image.topics.byName.values()) {
    for (const index of partitions.keys())
      assert(here.has(`${id}-${index}`), `every partition is served: ${name}-${index}`);
  }
}

/** Every buffer has been released. */
export function noBufferHeld(pool: BufferPool, when: string): void {
  assert.equal(pool.outstanding, 0, `no buffer held ${when}`);
}

/** No promise is still pending when no more events will happen. */
export function nothingLeftHanging(pending: PendingPromises, end: string): void {
  assert.deepEqual(pending.left, [], "nothing left hanging: promises");
  assert.equal(end, "idle", "nothing left hanging: events after the stop");
}

/** After the last fault, readers get everything. */
export function everythingIsRead(log: string, position: number, logEnd: number): void {
  assert(position >= logEnd, `everything is read: the reader of ${log} stands at ${position} of ${logEnd}`);
}

/** Every kind of fault has occurred, so the run was meaningful. */
export function everyFaultWasInjected(counts: Readonly<Record<FaultKind, number>>): void {
  const missing = faultKinds.filter((kind) => counts[kind] === 0);
  assert.deepEqual(missing, [], "every fault met");
}
