/**
 * The connector `s3`: topics into the objects of a store.
 *
 * Invariants: an object is named by its first offset, so a repeated write replaces it; the offset behind an object is
 * committed when the object is complete, and before the partition's next one is written. So every record is there once.
 *
 * A write can arrive late, for example from a frozen worker. So the object's end is committed with its first offset before
 * it is written, and each repetition has the same records, key and format. A repetition that cannot replace a stored
 * object is skipped.
 */
import { hasParentSegment, type ObjectStore, ObjectStoreError, objectContentFromBytes, scaledBudget } from "@samsa/env";
import { createProblem } from "@samsa/health/problems";
import { messageWithCauses } from "../../connect-error.ts";
import {
  type PartitionOffset,
  RecordRefused,
  type SinkConnector,
  type SinkContext,
  type SinkPartition,
  type SinkRecord,
  sink,
} from "../../connector/index.ts";
import type { ReadAheadContext } from "../../connector/read-ahead.ts";
import { problemReporterOf } from "../../problems/problem-reporter.ts";
import { type ObjectSourcePartition, type OpenedObjectStore, S3ObjectKeys } from "./object-names.ts";
import { createS3ObjectFormat, type S3ObjectFormat } from "./object-rows.ts";
import { s3SettingDefinitions, s3SettingRules } from "./settings.ts";
import { openSinkObjectStore, validateObjectStore } from "./store-location.ts";

/** When the records that wait in memory exceed this, the largest object is written early. */
const waitingBytesMax = 256 * 1024 * 1024;
/** How often objects are looked for whose time has come. */
const rotationCheckMs = 1000;
/** A repeated object waits this much longer for its last record, which compaction may have removed. */
const repetitionMsMax = 60_000;
/** A stop waits this long for the broker to say whether a topic exists. */
const describeTimeoutMs = 3000;
const metadataPrefix = "object=";

type Context = SinkContext<typeof s3SettingDefinitions> & ReadAheadContext;

interface OpenObject extends ObjectSourcePartition {
  readonly firstTimestampMs: number;
  readonly sinceMs: number;
  readonly rows: string[];
  sizeInBytes: number;
  nextOffset: number;
  /** The `nextOffset` of an earlier write of this object. */
  endOffset: number | undefined;
  /** The key of an earlier write of this object. */
  readonly repeatedKey: string | undefined;
}

/** The metadata of the offset that is committed before an object is written. */
interface BegunWrite {
  readonly topicId: string;
  readonly firstOffset: number;
  readonly endOffset: number;
  readonly key: string;
  /** Distinguishes the object from one that was stored before the offsets were reset. */
  readonly sizeInBytes: number;
}

const lacksRecords = ({ nextOffset, endOffset = 0 }: OpenObject): boolean => nextOffset < endOffset;

const folderOf = (key: string): string => key.slice(0, key.lastIndexOf("/") + 1);

export const s3Sink: SinkConnector = sink({
  config: s3SettingDefinitions,
  rules: s3SettingRules,
  doc: "Writes topics to S3 objects or to files in a folder.",
  commitsOffsets: true,
  check: validateObjectStore,
  async open(context) {
    return new S3Objects(context as Context, await openSinkObjectStore(context));
  },
});

class S3Objects {
  readonly #context: Context;
  readonly #store: ObjectStore;
  readonly #names: S3ObjectKeys;
  readonly #format: S3ObjectFormat;
  readonly #objects = new Map<string, OpenObject>();
  /** The last record of each partition that is in an object, whether that is stored or not. */
  readonly #added = new Map<string, Pick<SinkRecord, "topicId" | "offset">>();
  /** The object of each partition that its former owner has begun to write. */
  readonly #begun = new Map<string, BegunWrite>();
  #waitingBytes = 0;
  #last: Promise<void> = Promise.resolve();
  /** Settles when the objects of revoked partitions are stored or dropped. */
  #revocations: Promise<void> = Promise.resolve();
  /** The last attempt without further records has failed, which the status shows. */
  #isAway = false;
  #isClosed = false;
  #isCopyRefused = false;

  constructor(context: Context, opened: OpenedObjectStore) {
    this.#context = context;
    this.#store = opened.store;
    this.#names = new S3ObjectKeys(context, opened);
    this.#format = createS3ObjectFormat(context.config);
    if (context.config["rotate.schedule.interval.ms"] >= 0) this.#rotateOnSchedule().catch(() => {});
  }

  write(records: readonly SinkRecord[]): Promise<void> {
    return this.#inTurn(async () => {
      for (const record of records) await this.#add(record);
    });
  }

  /** Whoever gets the partitions reads again what is not stored. */
  async offsets(partitions: readonly SinkPartition[]): Promise<readonly PartitionOffset[]> {
    this.onRevoked(partitions);
    for (const { topic, partition, metadata } of await this.#context.committedOffsets()) {
      if (!metadata.startsWith(metadataPrefix)) continue;
      this.#begun.set(`${topic}-${partition}`, JSON.parse(metadata.slice(metadataPrefix.length)) as BegunWrite);
    }
    return [];
  }

  onRevoked(partitions: readonly Pick<SinkPartition, "topic" | "partition">[]): void {
    const objects = partitions.flatMap(({ topic, partition }) => this.#objects.get(`${topic}-${partition}`) ?? []);
    if (objects.length > 0) this.#revocations = this.#revocations.then(() => this.#storeIfDeleted(objects));
    for (const { topic, partition } of partitions) {
      this.#forget(`${topic}-${partition}`);
      this.#added.delete(`${topic}-${partition}`);
      this.#begun.delete(`${topic}-${partition}`);
    }
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.onRevoked([...this.#objects.values()]);
    return this.#revocations;
  }

  /** No task can read the records of a deleted topic again. Never rejects. */
  async #storeIfDeleted(objects: readonly OpenObject[]): Promise<void> {
    for (const object of await this.#context.ofDeletedTopics(objects, describeTimeoutMs).catch(() => [])) {
      try {
        const key = object.repeatedKey ?? (await this.#keyOf(object));
        // Another task may have written a longer object before the deletion.
        if ((await this.#sizeOf(key)) !== undefined) continue;
        await this.#store.put(key, objectContentFromBytes(this.#formatOf(object.repeatedKey).contentOf(object.rows)));
      } catch (error) {
        problemReporterOf(this.#context).raise(
          createProblem(
            "records-missed",
            object.topic,
            `The topic ${object.topic} was deleted, and its last records could not be stored: ${messageWithCauses(error)}`,
          ),
        );
      }
    }
  }

  /** One write or look after the other, so that no object grows while it is being stored. */
  #inTurn(work: () => Promise<void>): Promise<void> {
    const turn = this.#last.then(work);
    this.#last = turn.catch(() => {});
    return turn;
  }

  async #rotateOnSchedule(): Promise<void> {
    const { signal, sleep, clock, config, retrying } = this.#context;
    while (!signal.aborted && !this.#isClosed) {
      await sleep(rotationCheckMs);
      const lateMs = clock.monotonicMs() - config["rotate.schedule.interval.ms"];
      const due = [...this.#objects.values()].filter(
        (each) => each.sinceMs + (lacksRecords(each) ? repetitionMsMax : 0) <= lateMs,
      );
      let reason: string | undefined;
      for (const object of due) {
        await this.#inTurn(() => this.#finish(object)).catch((error: unknown) => {
          if (!this.#isOpen(object)) return;
          reason ??= `An object could not be written to the store, and is retried: ${messageWithCauses(error)}`;
          if (!this.#isClosed) retrying(reason);
        });
      }
      if (this.#isAway && reason === undefined && !this.#isClosed) retrying(undefined);
      this.#isAway = reason !== undefined;
    }
  }

  async #add(record: SinkRecord): Promise<void> {
    const { config, clock, isUpgraded } = this.#context;
    const { originalTopic: topic, topicId, partition, offset, timestampMs } = record;
    const folder = record.topic === topic ? topic : await this.#names.folderOf(record, isUpgraded);
    const name = `${topic}-${partition}`;
    let object = this.#objects.get(name);
    if (object !== undefined && object.topicId !== topicId) {
      // The topic was created again, so the offsets of the old one must not be committed.
      const content = this.#formatOf(object.repeatedKey).contentOf(object.rows);
      await this.#store.put(object.repeatedKey ?? (await this.#keyOf(object)), objectContentFromBytes(content));
      this.#forget(name);
      object = undefined;
    }
    // After a refused record the worker hands over the others once more.
    const added = this.#added.get(name);
    if (added?.topicId === topicId && offset <= added.offset) return;
    const isNull = record.value.value === null || record.value.value === undefined;
    const onNull = config["behavior.on.null.values"].toLowerCase();
    if (isNull && onNull === "ignore") return;
    if (isNull && onNull === "fail")
      throw new RecordRefused(record, "The record has no value, and behavior.on.null.values=fail.");
    if (hasParentSegment(folder))
      throw new RecordRefused(
        record,
        'A transform has put the path segment ".." into the topic name, which is not allowed in an object name.',
      );
    if (object !== undefined && (object.folder !== folder || this.#endsBefore(object, record))) {
      await this.#finish(object);
      object = undefined;
    }
    const begun = this.#begun.get(name);
    const repeated =
      begun?.topicId === topicId && offset >= begun.firstOffset && offset < begun.endOffset ? begun : undefined;
    const source = { folder, topic, topicId, partition, firstOffset: repeated?.firstOffset ?? offset };
    const isKept = repeated !== undefined && (await this.#isIrreplaceable(repeated, source, offset));
    const repeatedKey = object === undefined ? await this.#keyToRepeat(repeated, source) : object.repeatedKey;
    const row = this.#formatOf(repeatedKey).rowOf(record);
    // An object that began with a record of an outdated batch would skip those since the last commit.
    this.#context.requireCurrentBatch();
    this.#begun.delete(name);
    if (isKept) {
      this.#added.set(name, { topicId, offset: repeated.endOffset - 1 });
      return this.#context.commitOffsets([{ topic, topicId, partition, offset: repeated.endOffset }]);
    }
    object ??= {
      ...source,
      firstTimestampMs: timestampMs,
      sinceMs: clock.monotonicMs(),
      rows: [],
      sizeInBytes: 0,
      nextOffset: offset,
      endOffset: repeated?.endOffset,
      repeatedKey,
    };
    this.#objects.set(name, object);
    this.#added.set(name, { topicId, offset });
    object.rows.push(row);
    object.sizeInBytes += row.length;
    object.nextOffset = offset + 1;
    this.#waitingBytes += row.length;
    const isFull = object.rows.length >= config["flush.size"] || object.sizeInBytes >= config["flush.bytes"];
    if (isFull && !lacksRecords(object)) await this.#finish(object);
    else if (this.#waitingBytes > scaledBudget(this.#context.kafka.cluster.world, waitingBytesMax))
      await this.#finishLargest();
  }

  #endsBefore(object: OpenObject, { offset, timestampMs }: SinkRecord): boolean {
    if (object.endOffset !== undefined) return offset >= object.endOffset;
    const interval = this.#context.config["rotate.interval.ms"];
    return interval >= 0 && timestampMs - object.firstTimestampMs >= interval;
  }

  /** Whether the write has arrived, and has records that the topic no longer has, or a key of former settings. */
  async #isIrreplaceable(write: BegunWrite, source: ObjectSourcePartition, offset: number): Promise<boolean> {
    if (offset === write.firstOffset && write.key === (await this.#keyOf(source))) return false;
    return (await this.#sizeOf(write.key)) === write.sizeInBytes;
  }

  /** Needs no permission to read objects. */
  async #sizeOf(key: string): Promise<number | undefined> {
    const stored = await this.#names.findFirst(key);
    return stored?.key === key ? stored.sizeInBytes : undefined;
  }

  /** Returns undefined if the settings name another folder, for example because the store has refused the former one. */
  async #keyToRepeat(write: BegunWrite | undefined, source: ObjectSourcePartition): Promise<string | undefined> {
    return write && folderOf(write.key) === folderOf(await this.#keyOf(source)) ? write.key : undefined;
  }

  #formatOf(repeatedKey: string | undefined): S3ObjectFormat {
    return repeatedKey === undefined ? this.#format : createS3ObjectFormat(this.#context.config, repeatedKey);
  }

  /** After the broker was restored from an older copy, an object can have records that exist nowhere else. */
  async #keepReplaced(key: string, content: Buffer): Promise<void> {
    // A folder store lists slowly, because it reads the names of all earlier objects.
    if (this.#isCopyRefused && (await this.#sizeOf(key)) === undefined) return;
    let fate = "Their former content is in the folder _replaced.";
    try {
      const stored = await this.#store.get(key);
      if (stored.equals(content)) return;
      await this.#context.confirmOwnership();
      const kept = this.#names.replacedKeyOf(key, this.#context.clock.nowMs());
      await this.#store.put(kept, objectContentFromBytes(stored));
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || error.problem === "unavailable") throw error;
      if (error.problem === "missing") return;
      this.#isCopyRefused = true;
      if ((await this.#sizeOf(key)) === undefined) return;
      fate = "The store has refused to copy their former content.";
    }
    problemReporterOf(this.#context).raise(
      createProblem(
        "records-repeated",
        folderOf(key),
        `Existing objects in ${folderOf(key)} are replaced, because the offsets were reset or the topic has lost records. ${fate} Other earlier objects can have the same records.`,
      ),
    );
  }

  async #finishLargest(): Promise<void> {
    let largest: OpenObject | undefined;
    for (const each of this.#objects.values())
      if (!lacksRecords(each) && each.sizeInBytes > (largest?.sizeInBytes ?? 0)) largest = each;
    if (largest !== undefined) await this.#finish(largest);
  }

  async #finish(object: OpenObject): Promise<void> {
    const { topic, topicId, partition, firstOffset, nextOffset } = object;
    const key = object.repeatedKey ?? (await this.#keyOf(object));
    const content = this.#formatOf(object.repeatedKey).contentOf(object.rows);
    if (object.endOffset === undefined && this.#isOpen(object)) await this.#keepReplaced(key, content);
    if (!this.#isOpen(object)) return;
    object.endOffset = nextOffset;
    const write: BegunWrite = { topicId, firstOffset, endOffset: nextOffset, key, sizeInBytes: content.length };
    const begun = { topic, topicId, partition, offset: firstOffset, metadata: metadataPrefix + JSON.stringify(write) };
    // Rejects if the partition belongs to another task by now, which may have written a longer object.
    await this.#context.commitOffsets([begun]);
    await this.#store.put(key, objectContentFromBytes(content));
    if (!this.#isOpen(object)) return;
    await this.#context.commitOffsets([{ topic, topicId, partition, offset: nextOffset }]);
    this.#forget(`${topic}-${partition}`);
  }

  /** False if it is stored, or if its partition was revoked. */
  #isOpen(object: OpenObject): boolean {
    return this.#objects.get(`${object.topic}-${object.partition}`) === object;
  }

  #forget(name: string): void {
    this.#waitingBytes -= this.#objects.get(name)?.sizeInBytes ?? 0;
    this.#objects.delete(name);
  }

  async #keyOf(source: ObjectSourcePartition): Promise<string> {
    return (await this.#names.keyOf(source)) + this.#format.suffix;
  }
}
