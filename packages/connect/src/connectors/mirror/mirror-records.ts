/** The records of MirrorMaker 2's own topics, in Kafka's binary types. */
import { regexSyntaxError } from "../../transforms/patterns.ts";

interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** A partition of the source, with the ids of its topic in both clusters if they are known. */
export interface OffsetSyncPartition extends TopicPartition {
  readonly topicId?: string | undefined;
  readonly targetTopicId?: string | undefined;
}

/** A record of the source cluster has the offset `upstream` there, and `downstream` in the target cluster. */
export interface OffsetSync extends OffsetSyncPartition {
  readonly upstream: number;
  readonly downstream: number;
  /** From this offset of the source on, each record has the same distance to its copy. */
  readonly since: number;
}

/** How far a group is, in both clusters. `topic` is the name in the target cluster. */
export interface MirrorCheckpoint extends TopicPartition {
  readonly group: string;
  readonly upstream: number;
  readonly downstream: number;
  readonly metadata: string;
}

export interface BinaryRecord {
  readonly key: Buffer;
  readonly value: Buffer;
}

const version = int16(0);

/** MirrorMaker 2 reads only the first two numbers of the value. */
export function encodeOffsetSync(sync: OffsetSync): BinaryRecord {
  const { topic, partition, upstream, downstream, since, topicId = "", targetTopicId = "" } = sync;
  return {
    key: Buffer.concat([text(topic), int32(partition)]),
    value: Buffer.concat([int64(upstream), int64(downstream), int64(since), text(topicId), text(targetTopicId)]),
  };
}

/** Throws if the record is invalid. */
export function decodeOffsetSync({ key, value }: BinaryRecord): OffsetSync {
  const keys = new Reader(key);
  const values = new Reader(value);
  const location = { topic: keys.text(), partition: keys.int32() };
  const upstream = values.int64();
  const downstream = values.int64();
  const isOfMirrorMaker = values.isAtEnd;
  const since = isOfMirrorMaker ? upstream : values.int64();
  const id = (): string | undefined => (values.isAtEnd ? undefined : values.text() || undefined);
  return { ...location, upstream, downstream, since, topicId: id(), targetTopicId: id() };
}

export function encodeCheckpoint(checkpoint: MirrorCheckpoint): BinaryRecord {
  const { group, topic, partition, upstream, downstream, metadata } = checkpoint;
  return {
    key: Buffer.concat([text(group), text(topic), int32(partition)]),
    value: Buffer.concat([version, int64(upstream), int64(downstream), text(metadata)]),
  };
}

/** Throws if the record is invalid. */
export function decodeCheckpoint({ key, value }: BinaryRecord): MirrorCheckpoint {
  const keys = new Reader(key);
  const values = new Reader(value);
  const location = { group: keys.text(), topic: keys.text(), partition: keys.int32() };
  values.checkVersion();
  return { ...location, upstream: values.int64(), downstream: values.int64(), metadata: values.text() };
}

/** A connector that copies topics from a cluster under the same names. */
export interface MirrorHop {
  readonly cluster: string;
  readonly connector: string;
  /** Its settings `topics` and `topics.exclude`. */
  readonly topics: readonly string[];
  readonly exclude: readonly string[];
}

export interface MirrorHeartbeat {
  readonly source: string;
  readonly target: string;
  readonly timestampMs: number;
  /** The chain of copies that ends at `target`. It follows the fields that MirrorMaker 2 reads, as JSON. */
  readonly route?: readonly MirrorHop[];
}

export function encodeHeartbeat({ source, target, timestampMs, route }: MirrorHeartbeat): BinaryRecord {
  return {
    key: Buffer.concat([text(source), text(target)]),
    value: Buffer.concat([version, int64(timestampMs), Buffer.from(route === undefined ? "" : JSON.stringify(route))]),
  };
}

/** Throws if the record is invalid. */
export function decodeHeartbeat({ key, value }: BinaryRecord): MirrorHeartbeat {
  const keys = new Reader(key);
  const values = new Reader(value);
  const location = { source: keys.text(), target: keys.text() };
  values.checkVersion();
  const heartbeat = { ...location, timestampMs: values.int64() };
  if (values.isAtEnd) return heartbeat;
  const route: unknown = JSON.parse(values.rest());
  if (!Array.isArray(route) || !route.every(isHop))
    throw new Error("the heartbeat's route is not a list of mirror connectors");
  return { ...heartbeat, route };
}

function isHop(hop: Partial<Record<keyof MirrorHop, unknown>> | null): hop is MirrorHop {
  const arePatterns = (list: unknown): boolean =>
    Array.isArray(list) && list.every((each) => typeof each === "string" && regexSyntaxError(each) === undefined);
  const hasNames = typeof hop?.cluster === "string" && typeof hop.connector === "string";
  return hasNames && arePatterns(hop.topics) && arePatterns(hop.exclude);
}

function int16(value: number): Buffer {
  const bytes = Buffer.alloc(2);
  bytes.writeInt16BE(value);
  return bytes;
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([int16(bytes.length), bytes]);
}

/** Throws RangeError at the end of the bytes. */
class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  checkVersion(): void {
    const found = this.int16();
    if (found !== 0) throw new Error(`the record has version ${found}, but only version 0 is supported`);
  }

  int32(): number {
    this.#at += 4;
    return this.#bytes.readInt32BE(this.#at - 4);
  }

  int64(): number {
    this.#at += 8;
    return Number(this.#bytes.readBigInt64BE(this.#at - 8));
  }

  text(): string {
    const length = this.int16();
    const start = this.#at;
    this.#at += length;
    if (length < 0 || this.#at > this.#bytes.length) throw new RangeError("a string's length exceeds the record");
    return this.#bytes.toString("utf8", start, this.#at);
  }

  rest(): string {
    return this.#bytes.toString("utf8", this.#at);
  }

  int16(): number {
    this.#at += 2;
    return this.#bytes.readInt16BE(this.#at - 2);
  }
}
