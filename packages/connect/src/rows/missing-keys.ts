/**
 * Deletes the keys that a topic had before a snapshot, and that have got no record since.
 *
 * Invariant: the key of a row that the source still has gets no tombstone. In doubt, a key stays.
 */
import { hash } from "node:crypto";
import type { Kafka } from "@samsa/client";
import { parseExactJson, parseTypesHeader, printType } from "@samsa/values";
import { fetchTopicEnd, type TopicEnd } from "../connector/topics/topic-records.ts";
import type { TransactionSender } from "../tasks/interceptors.ts";
import type { RoutedRecord } from "../tasks/send-records.ts";
import { deleteKeys, type Header, headersOf, typesHeaderIn } from "./delete-keys.ts";
import { describeKeyFields, registryPrefixBytes } from "./key-formats.ts";
import { type ReadRecord, readTopicFrom, type TopicPosition } from "./topic-keys.ts";

/** Their hashes take 96 MiB. With more, the topic is read again for each part of the keys. */
const keysPerPassMax = 2 ** 23;

interface KeyedRecord {
  readonly key: Uint8Array;
  readonly headerList: readonly Header[];
}

export interface MissingKeyOptions {
  /** Where the records of the snapshot begin. */
  readonly start: TopicEnd;
  /** The last records of the snapshot, which are not in the topic yet. */
  readonly unsent: readonly RoutedRecord[];
  readonly send: TransactionSender;
  readonly signal: AbortSignal;
  readonly keysPerPass?: number;
}

/** Returns false if rows stay because their keys have another form than those of the snapshot. */
export async function deleteMissingKeys(kafka: Kafka, options: MissingKeyOptions): Promise<boolean> {
  const { start, send, signal, keysPerPass = keysPerPassMax } = options;
  const { topic } = start;
  const unsent = keyedRecordsOf(options.unsent);
  const end = await fetchTopicEnd(kafka, topic);
  // A recreated topic has only later records.
  if (end?.id !== start.id) return true;
  const [from, until] = [positionOf(start), positionOf(end)];
  const keysMax = sumOf(end.offsets) - sumOf(start.offsets) + unsent.length;
  const passes = Math.max(1, Math.ceil(keysMax / keysPerPass));
  let newest: KeyedRecord | undefined;
  const found = { keyed: false, keyless: false, otherForm: false };

  async function* readMissing(isMissing: (key: Uint8Array) => boolean): AsyncGenerator<readonly ReadRecord[]> {
    for await (const batch of readTopicFrom(kafka, topic, [], signal, from))
      yield batch.filter(({ key }) => {
        found[key === null ? "keyless" : "keyed"] = true;
        return key !== null && isMissing(key);
      });
  }

  const sendSameForm: TransactionSender = async (tombstones) => {
    const hasForm = newest && keyFormPredicate(newest);
    const same = tombstones.filter((each) => keyedRecordsOf([each]).every((record) => hasForm?.(record) ?? true));
    found.otherForm ||= same.length < tombstones.length;
    if (same.length > 0) await send(same);
  };

  for (let pass = 0; pass < passes; pass++) {
    const present = new HashSet(Math.ceil(keysMax / passes));
    const add = (key: Uint8Array): void => {
      const value = hashOf(key);
      if (value % passes === pass) present.add(Math.floor(value / passes));
    };
    for await (const batch of readTopicFrom(kafka, topic, from, signal, until))
      for (const { key, value, headerList } of batch) {
        if (key !== null) add(key);
        if (key !== null && value !== null) newest = { key, headerList };
      }
    for (const { key } of unsent) add(key);
    newest = unsent.at(-1) ?? newest;
    const isMissing = (key: Uint8Array): boolean => {
      const value = hashOf(key);
      return value % passes === pass && !present.has(Math.floor(value / passes));
    };
    await deleteKeys(topic, readMissing(isMissing), sendSameForm);
  }
  return !found.otherForm && (found.keyed || !found.keyless);
}

const positionOf = ({ topic, offsets }: TopicEnd): TopicPosition =>
  offsets.map((offset, partition) => ({ topic, partition, offset }));

const keyedRecordsOf = (records: readonly RoutedRecord[]): KeyedRecord[] =>
  records.flatMap((each) => (each.record.key ? [{ key: each.record.key, headerList: headersOf(each) }] : []));

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

/** It has 52 bits. After a collision, a deleted row stays. */
const hashOf = (key: Uint8Array): number => Number.parseInt(hash("sha1", key).slice(0, 13), 16);

/** A `Set` would take several times the memory. */
class HashSet {
  /** Zero is a free slot. */
  readonly #slots: Float64Array;

  /** The spare slots also cover that the parts of the keys are not exactly equal. */
  constructor(size: number) {
    this.#slots = new Float64Array(Math.ceil(1.5 * Math.max(0, size)) + 1024);
  }

  add(value: number): void {
    this.#slots[this.#indexOf(value)] = value + 1;
  }

  has(value: number): boolean {
    return this.#slots[this.#indexOf(value)] !== 0;
  }

  #indexOf(value: number): number {
    const slots = this.#slots;
    let index = value % slots.length;
    while (slots[index] !== 0 && slots[index] !== value + 1) index = (index + 1) % slots.length;
    return index;
  }
}

/** A key with another schema or type can name the same row in a copy, so its tombstone would delete a current row. */
function keyFormPredicate(sample: KeyedRecord): (record: KeyedRecord) => boolean {
  const [frame, type] = [frameOf(sample.key), keyTypeOf(sample)];
  return (record) => frameOf(record.key) === frame && (type === undefined || (keyTypeOf(record) ?? type) === type);
}

function keyTypeOf({ headerList }: KeyedRecord): string | undefined {
  const header = typesHeaderIn(headerList);
  const type = header && parseTypesHeader(header)?.key;
  return type && printType(type);
}

/** The schema or its id; without one, the names of the fields. An earlier key can be of any converter. */
function frameOf(bytes: Uint8Array): string {
  const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const schemaBytes = key[0] === 0 ? registryPrefixBytes : key.indexOf(',"payload":');
  if (schemaBytes > 0 && (key[0] === 0 || key.includes('{"schema":'))) return key.toString("latin1", 0, schemaBytes);
  try {
    return describeKeyFields(parseExactJson(key));
  } catch {
    return "";
  }
}
