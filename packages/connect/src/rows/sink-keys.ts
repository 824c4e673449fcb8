/** What a sink of rows needs to find a row again: the same key as before, and the table of a tombstone. */
import { type Clock, sleep } from "@samsa/env";
import { createProblem, type Problem, type RaiseProblem } from "@samsa/health/problems";
import {
  envelopeOperationOf,
  isPlainObject,
  type PlainObject,
  parseType,
  printJson,
  printType,
  printUnquotedJson,
  type Type,
} from "@samsa/values";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import type { SourcePartition } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { unquoteJsonString } from "../connector/rows/quoted-keys.ts";
import { parseSourceTable, type SourceTable } from "../connector/rows/source-table.ts";
import { tableHeaderName } from "../connector/rows/truncate-header.ts";
import { sinkRecordTypesOf, valueTypeOfConnectData } from "../connector/values/types.ts";
import { plainConverter } from "../converters/index.ts";
import { noteKeys, type SinkStateStorage } from "../storage/notes.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { describeKeyFields, KeyFormatTracker, settingsMatchingPattern, shortJsonHash } from "./key-formats.ts";

export interface RowTarget {
  /** The setting that names the table, index or key of a row. */
  readonly formatSetting: string;
  /** Whether the types of a key are part of its identity. */
  readonly usesKeyTypes?: boolean;
  /** Whether the target cannot store a row without a key. */
  readonly needsKeys?: boolean;
}

interface TopicTables {
  readonly partition: SourcePartition;
  /** That of its envelopes. Null if there are several, and undefined if its rows have none. */
  table: SourceTable | null | undefined;
  /** That of the last key, if only its envelope has it. */
  keyType: Type | undefined;
}

const quotesCheckIntervalMs = 1000;

const changedKeys = (topic: string): Problem =>
  createProblem(
    "keys-changed",
    topic,
    `The rows of ${topic} get other keys than before, since key.converter, decode.keys or a transform has changed. So the target may have rows twice and keep deleted ones. Delete its rows of that topic, and reset the offsets.`,
  );

const unknownTable = (topic: string): Problem =>
  createProblem(
    "rows-not-deleted",
    topic,
    `A tombstone of ${topic} does not follow its deletion, as after compaction, and the topic has several tables. So the target may keep that row. Use \${topic} for the target's name, or give each table a topic.`,
  );

const mixedQuotes = (topic: string): Problem =>
  createProblem(
    "keys-collide",
    topic,
    `Some keys of ${topic} are in quotes and others are not. The sink removes the quotes, so the keys a and "a" are the same row. If they are different rows, set decode.keys=false, delete the target's rows of that topic, and reset the offsets.`,
  );

export class SinkKeyFormatChecker {
  readonly #configuration: ConnectorConfiguration;
  readonly #storage: SinkStateStorage;
  readonly #report: RaiseProblem;
  readonly #target: string;
  /** Whether the target of a row depends on the table in its envelope. */
  readonly #usesTables: boolean;
  readonly #usesKeyTypes: boolean;
  readonly #formats: KeyFormatTracker;
  readonly #topics = new Map<string, TopicTables>();
  /** By topic: whether its text keys lose quotes. */
  readonly #quoting = new Map<string, boolean | "mixed">();
  /** The last deletion of each partition. */
  readonly #deletions = new Map<
    string,
    { readonly key: Buffer; readonly table: SourceTable | undefined; readonly keyType: Type | undefined }
  >();

  constructor(
    configuration: ConnectorConfiguration,
    storage: SinkStateStorage,
    report: RaiseProblem,
    { formatSetting, usesKeyTypes = false }: RowTarget,
  ) {
    this.#configuration = configuration;
    this.#storage = storage;
    this.#report = report;
    const { own, plugin } = configuration;
    const format = String(own[formatSetting]);
    const url = URL.parse(String(own.url));
    // A URL with several hosts cannot be parsed.
    const host = url?.host ?? String(own.url).replace(/\?.*/s, "").replace(/.*@/s, "");
    this.#target = shortJsonHash([plugin.name, host, url?.pathname, format]);
    this.#usesKeyTypes = usesKeyTypes;
    // The key of a MongoDB document has another meaning than that of a row.
    this.#usesTables = this.#usesKeyTypes || /^$|\$\{(?:schema|table)\}/.test(format);
    this.#formats = new KeyFormatTracker({ configuration, offsetOf: storage.offsetOf, target: this.#target });
  }

  /** Returns `changed`, the result of the transforms; a tombstone gets its table and key type. `bytes`: its Kafka key. */
  add(given: ConnectRecord, changed: ConnectRecord, bytes: Buffer | null, isPreview = false): ConnectRecord {
    if (isPreview) return withLiteralQuotes(changed, bytes);
    const { value } = changed.value;
    if (isPlainObject(value) && value.op === "t" && bytes === null) return changed;
    const aspects = () => {
      const { keyFormat, own } = this.#configuration;
      const { columns, value: key } = changed.key;
      const isDecodable = columns !== undefined || (typeof key === "string" && key.startsWith('"'));
      const converter = settingsMatchingPattern(
        this.#configuration,
        /^key\.converter\.(?:schemas\.enable|schema\.content)$/,
      );
      return {
        converter: [[keyFormat, converter], isReadAsPlain(given, bytes) || [keyFormat, converter]],
        decoding: [own["decode.keys"], isDecodable && own["decode.keys"]],
      } as const;
    };
    this.#formats.add({ given, changed, version: 0, frame: () => describeKeyFields(changed.key.value), aspects });
    const record = withLiteralQuotes(changed, bytes);
    if (this.#configuration.own["decode.keys"] === true) this.#checkQuotes(given.topic, record.key);
    return this.#usesTables && bytes !== null ? this.#withTable(given, record, bytes) : record;
  }

  /** The added records are written. Settings that the target has refused leave no rows, so they do not count. */
  written(): void {
    const { formats, changedTopics, problems } = this.#formats.take();
    for (const problem of [...changedTopics.map(changedKeys), ...problems]) this.#report(problem);
    for (const { partition, offset } of formats) this.#storage.store(partition, offset);
  }

  /** Tasks that begin together store their forms of keys before they see each other's. The one that is replaced reports it. */
  async checkAtIntervals(clock: Clock, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await sleep(clock, quotesCheckIntervalMs, { signal, background: true });
      for (const [topic, isQuoted] of this.#quoting) {
        const stored = this.#storage.offsetOf(noteKeys.quotes(this.#target, topic));
        if (isQuoted === "mixed" || stored?.isQuoted !== !isQuoted) continue;
        this.#quoting.set(topic, "mixed");
        this.#report(mixedQuotes(topic));
      }
    }
  }

  /** Text keys do not show whether their quotes are those of JSON. Rows can only merge if a topic has both forms. */
  #checkQuotes(topic: string, key: ConnectRecord["key"]): void {
    if (key.columns !== undefined || typeof key.value !== "string") return;
    const isQuoted = unquoteJsonString(key) !== undefined;
    const known = this.#quoting.get(topic);
    if (known === isQuoted || known === "mixed") return;
    const partition = noteKeys.quotes(this.#target, topic);
    const wasQuoted = known ?? this.#storage.offsetOf(partition)?.isQuoted;
    const isMixed = wasQuoted === !isQuoted;
    if (isMixed) this.#report(mixedQuotes(topic));
    if (wasQuoted !== isQuoted) this.#storage.store(partition, { isQuoted });
    this.#quoting.set(topic, isMixed ? "mixed" : isQuoted);
  }

  /** Compaction can remove the envelope of a deletion, and the topic's name need not be that of the table. */
  #withTable(given: ConnectRecord, changed: ConnectRecord, key: Buffer): ConnectRecord {
    const known = memoize(this.#topics, given.topic, (): TopicTables => {
      const partition = noteKeys.table(this.#target, given.topic);
      const { table, keyType } = this.#storage.offsetOf(partition) ?? {};
      return {
        partition,
        table: typeof table === "string" ? JSON.parse(table) : undefined,
        keyType: typeof keyType === "string" ? parseType(keyType) : undefined,
      };
    });
    const { value = null } = changed.value;
    const isKeyUntyped = this.#usesKeyTypes && valueTypeOfConnectData(changed.key) === undefined;
    const location = `${given.partition} ${given.topic}`;
    if (value === null) {
      const deletion = this.#deletions.get(location);
      const { table, keyType } = deletion?.key.equals(key) ? deletion : known;
      if (table === null) this.#report(unknownTable(given.topic));
      const typedKey = isKeyUntyped && keyType ? { ...changed.key, logical: keyType } : changed.key;
      // The envelopes of MariaDB and MySQL have key types, but their topic names the table.
      if (!table) return { ...changed, key: typedKey };
      return { ...changed, key: typedKey, headers: [...changed.headers, { key: tableHeaderName, value: table }] };
    }
    const table = tableIn(value);
    const listedType = isKeyUntyped ? sinkRecordTypesOf(changed).key : undefined;
    if ((table ?? listedType) !== undefined && envelopeOperationOf(value as PlainObject) === "d")
      this.#deletions.set(location, { key: Buffer.from(key), table, keyType: listedType });
    const isSame = known.table?.schema === table?.schema && known.table?.table === table?.table;
    const next = table === undefined || known.table === undefined ? table : isSame ? known.table : null;
    const keyType = next === null ? undefined : listedType;
    const isSameType =
      keyType === known.keyType || (keyType && known.keyType && printType(keyType) === printType(known.keyType));
    if (next === known.table && isSameType) return changed;
    [known.table, known.keyType] = [next, keyType];
    const stored = next === undefined ? {} : { table: printJson(next) };
    this.#storage.store(known.partition, keyType ? { ...stored, keyType: printType(keyType) } : stored);
    return changed;
  }
}

/** Quotes are part of a key that a converter or a transform has decoded, so `decode.keys` must keep them. */
function withLiteralQuotes(record: ConnectRecord, bytes: Buffer | null): ConnectRecord {
  const { columns, value } = record.key;
  const isQuoted = columns === undefined && typeof value === "string" && value.startsWith('"');
  return isQuoted && value !== bytes?.toString() ? { ...record, key: { ...record.key, columns: { value } } } : record;
}

function tableIn(value: unknown): SourceTable | undefined {
  return isPlainObject(value) && typeof envelopeOperationOf(value) === "string"
    ? parseSourceTable(value.source)
    : undefined;
}

function isReadAsPlain({ topic, key }: ConnectRecord, bytes: Buffer | null): boolean {
  try {
    const plain = plainConverter.fromBytes(topic, bytes) as ConnectRecord["key"];
    const isAlike = describeKeyFields(plain.value) === describeKeyFields(key.value);
    return bytes === null || (isAlike && printUnquotedJson(plain.value) === printUnquotedJson(key.value));
  } catch {
    return false;
  }
}
