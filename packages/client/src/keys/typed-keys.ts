/** The methods of a keyed `Topic`: they check their arguments, and convert between the topic's types and bytes. */
import {
  abortSignalRule,
  booleanRule,
  callOptionRules,
  checkOptions,
  functionRule,
  type OptionRules,
  objectRule,
  wholeNumberRule,
} from "../check-options.ts";
import type { CallOptions } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";
import { validateHeaders, validateKeyOrValue } from "../producer/placing/encoded-record.ts";
import { createRecordOrigin, prepareDeserialization } from "../values/prepare-record.ts";
import { headersByName } from "../values/repeated-headers.ts";
import type { RecordEncoding } from "../values/type-headers.ts";
import { decodeValue, encodeValue } from "../values/value-type.ts";
import type { EventStreams, ServerEvent } from "./event-streams.ts";
import { splitHttpArguments } from "./http-exchange.ts";
import type { AppendResult } from "./key-appender.ts";
import type { AppendOptions, FollowOptions, HistoryOptions, KeyRecord, RespondOptions } from "./key-options.ts";
import type { RawKeyRecord } from "./key-page.ts";
import { formatKeyPosition } from "./key-position.ts";
import type { TopicKeys } from "./topic-keys.ts";

const offsetRule = wholeNumberRule(0, Number.MAX_SAFE_INTEGER);
const historyRules: OptionRules<HistoryOptions> = {
  ...callOptionRules,
  after: offsetRule,
  limit: offsetRule,
  newestFirst: booleanRule,
};
const followRules: OptionRules<FollowOptions> = { after: offsetRule, signal: abortSignalRule };
const appendRules: OptionRules<AppendOptions> = { ...callOptionRules, after: offsetRule, headers: objectRule };
const respondRules: OptionRules<RespondOptions<never, never>> = {
  after: offsetRule,
  data: functionRule,
  recheckMs: wholeNumberRule(1),
};

export class TypedKeys<Key, Value> {
  readonly #keys: TopicKeys;
  readonly #streams: EventStreams;
  readonly #types: RecordEncoding<unknown, unknown>;

  constructor(keys: TopicKeys, streams: EventStreams, types: RecordEncoding<unknown, unknown>) {
    this.#keys = keys;
    this.#streams = streams;
    this.#types = types;
  }

  history(key: unknown, options: HistoryOptions): AsyncGenerator<KeyRecord<Key, Value>[], void> {
    checkOptions("topic.history", options, historyRules);
    const pages = this.#keys.history(this.#encodeKey(key), { ...options, limit: options.limit ?? undefined });
    return this.#convert(pages, (record) => record);
  }

  async last(key: unknown, options: CallOptions): Promise<KeyRecord<Key, Value> | undefined> {
    checkOptions("topic.last", options, callOptionRules);
    const raw = await this.#keys.last(this.#encodeKey(key), options);
    if (raw === undefined) return undefined;
    await this.#prepare(raw);
    return this.#decode(raw);
  }

  follow(key: unknown, options: FollowOptions, closed: AbortSignal): AsyncGenerator<KeyRecord<Key, Value>[], void> {
    checkOptions("topic.follow", options, followRules);
    const signal = AbortSignal.any([closed, options.signal ?? []].flat());
    return this.#convert(this.#keys.follow(this.#encodeKey(key), { ...options, signal }), (record) => record);
  }

  append(key: unknown, values: readonly unknown[], options: AppendOptions): Promise<AppendResult> {
    const { name } = this.#keys;
    // `events.at(-1)?.offset` is undefined for a new key. To append without a condition then would lose the race silently.
    if (options?.after === undefined)
      throw new KafkaError(
        "BAD_OPTION",
        "topic.append: after is missing; expected the offset of the key's last record, or null for a new key. To write without a condition, use send",
      );
    checkOptions("topic.append", options, appendRules);
    if (!Array.isArray(values) || values.length === 0)
      throw new KafkaError("BAD_OPTION", "topic.append: expected a list with at least one value");
    const headers = this.#types.completeHeaders(validateHeaders(options.headers, name));
    const what = (): string => `the value of a record for ${name}`;
    const records = Array.from(values, (value) => {
      if (value === undefined) throw new KafkaError("BAD_VALUE", `${what()} is undefined`);
      return { value: validateKeyOrValue(encodeValue(this.#types.value, value, what), what), headers };
    });
    return this.#keys.append(this.#encodeKey(key), records, options);
  }

  respond(given: readonly unknown[]): Promise<Response | undefined> {
    const [exchange, key, last = {}] = splitHttpArguments("topic.respond", given);
    const options = last as RespondOptions<Key, Value>;
    checkOptions("topic.respond", options as RespondOptions<never, never>, respondRules);
    const bytes = this.#encodeKey(key);
    const data = options.data ?? ((record) => record.value);
    const toEvent = (record: KeyRecord<Key, Value>, raw: RawKeyRecord): ServerEvent => ({
      id: formatKeyPosition(raw),
      data: data(record),
    });
    return this.#streams.respond(
      exchange,
      (lastEventId, signal) =>
        this.#convert(this.#keys.follow(bytes, { after: lastEventId ?? options.after, signal }), toEvent),
      options,
    );
  }

  /** The records before one that cannot be deserialized are still yielded. */
  async *#convert<Result>(
    pages: AsyncIterable<RawKeyRecord[]>,
    convert: (record: KeyRecord<Key, Value>, raw: RawKeyRecord) => Result,
  ): AsyncGenerator<Result[], void> {
    for await (const page of pages) {
      const results: Result[] = [];
      try {
        for (const raw of page) {
          const preparing = this.#prepare(raw);
          if (preparing !== undefined) await preparing;
          results.push(convert(this.#decode(raw), raw));
        }
      } catch (error) {
        if (results.length > 0) yield results;
        throw error;
      }
      yield results;
    }
  }

  #encodeKey(key: unknown): Buffer {
    const what = (): string => `the key for ${this.#keys.name}`;
    if (key === null || key === undefined) throw new KafkaError("BAD_VALUE", `${what()} is ${key}`);
    return Buffer.from(validateKeyOrValue(encodeValue(this.#types.key, key, what), what) as string);
  }

  #prepare(raw: RawKeyRecord): Promise<unknown> | undefined {
    return prepareDeserialization(this.#types, { key: raw.key, value: raw.value, headers: raw });
  }

  #decode(raw: RawKeyRecord): KeyRecord<Key, Value> {
    const { name: topic } = this.#keys;
    const { partition, offset, timestamp } = raw;
    const decode = (part: "key" | "value"): unknown => {
      const type = this.#types[part];
      const what = (): string => `the ${part} at offset ${offset} of ${topic}-${partition}`;
      return decodeValue(type, raw[part], what, createRecordOrigin(type, part, raw));
    };
    const [key, value] = [decode("key") as Key, decode("value") as Value];
    return { topic, partition, offset, timestamp, key, value, headers: headersByName(raw.headers) };
  }
}
