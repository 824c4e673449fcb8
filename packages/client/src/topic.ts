/** A topic's name and types, declared once for its producers, consumers, tables and streams. */
import type { Logger } from "@samsa/env";
import { checkOption, objectRule } from "./check-options.ts";
import type { CallOptions } from "./cluster/deadline.ts";
import type { Consumer } from "./consumer/consumer.ts";
import type { ConsumerOptions } from "./consumer/consumer-options.ts";
import type { Kafka } from "./kafka.ts";
import { KafkaError } from "./kafka-error.ts";
import { closableIterator } from "./keys/closable-iterator.ts";
import type { HttpRequest, HttpResponse } from "./keys/http-exchange.ts";
import type { AppendResult } from "./keys/key-appender.ts";
import type {
  AppendOptions,
  FollowOptions,
  HistoryOptions,
  KeyHistory,
  KeyRecord,
  RespondOptions,
} from "./keys/key-options.ts";
import { flattenPages, LazyHistory } from "./keys/lazy-history.ts";
import type { TypedKeys } from "./keys/typed-keys.ts";
import type { Delivery } from "./producer/delivery.ts";
import type { MultiRecordSendResult } from "./producer/multi-record-send-result.ts";
import type { Producer, RecordToSend, SendOptions } from "./producer/producer.ts";
import type { TableOptions } from "./table/table-options.ts";
import type { TopicTable } from "./table/topic-table.ts";
import { createRecordEncoding, type RecordEncoding } from "./values/type-headers.ts";
import { text, type ValueType } from "./values/value-type.ts";

/** The options of `kafka.topic`. */
export interface TopicOptions<Key, Value, KeyInput = never, ValueInput = never> {
  /** The type of the keys; `text` by default. */
  readonly key?: ValueType<Key, KeyInput>;
  /** The type of the values, such as `json(schema)`; `text` by default. */
  readonly value?: ValueType<Value, ValueInput>;
  /**
   * With true, each key is a stream, with `history`, `last`, `follow`, `append` and `respond`. The first use creates a
   * missing topic, which keeps its records for ever, or gives an existing topic an index. False by default.
   */
  readonly keyed?: boolean;
}

interface TopicContext {
  readonly kafka: Kafka;
  readonly logger: Logger;
  /** All topics of a client share a producer, so a topic has nothing to close. */
  readonly producer: () => Producer<unknown, unknown>;
}

/**
 * A topic with the types of its keys and values. `kafka.topic()` declares it. Streams accept it as a source and as a
 * sink. Readers get `Key` and `Value`, and writers pass `KeyInput` and `ValueInput`.
 */
export class Topic<Key, Value, KeyInput = Key, ValueInput = Value> {
  /** The name in the cluster. */
  readonly name: string;
  /** The type of the keys. */
  readonly key: ValueType<Key, KeyInput>;
  /** The type of the values. */
  readonly value: ValueType<Value, ValueInput>;
  readonly #context: TopicContext;
  readonly #encoding: RecordEncoding<unknown, unknown>;
  readonly #isKeyed: boolean;
  #hasSent = false;

  /** @internal */
  constructor(context: TopicContext, name: string, { key, value, keyed }: TopicOptions<Key, Value>) {
    // A schema of zod has `encode` and `decode`, so it passes for a type.
    for (const [part, type] of Object.entries({ key, value }))
      if ("~standard" in (type ?? {}))
        throw new KafkaError("BAD_OPTION", `kafka.topic: options.${part} is a schema; expected json(schema)`);
    this.name = name;
    this.key = key ?? (text as ValueType<unknown> as ValueType<Key>);
    this.value = value ?? (text as ValueType<unknown> as ValueType<Value>);
    this.#context = context;
    const encoding = createRecordEncoding<unknown, unknown>(this.key, this.value);
    this.#encoding = { ...encoding, refusesUndefined: true };
    this.#isKeyed = keyed === true;
    if (!this.#isKeyed) return;
    const { keyedTopics, topicCreators } = context.kafka.cluster;
    keyedTopics.add(name);
    // A broker would create the topic with its defaults, and so with a retention.
    topicCreators.set(name, () => this.#prepareForSending());
  }

  /**
   * Sends a record, like a producer with default options. `kafka.close()` throws failures that nobody has awaited.
   * @example
   * const { partition, offset } = await orders.send({ key: "ann", value: order });
   */
  send(record: RecordToSend<KeyInput, ValueInput>, options?: SendOptions): Delivery;
  /** Sends several records in order. It rejects if one record fails; the others are sent anyway. */
  send(records: readonly RecordToSend<KeyInput, ValueInput>[], options?: SendOptions): MultiRecordSendResult;
  send(
    records: RecordToSend<KeyInput, ValueInput> | readonly RecordToSend<KeyInput, ValueInput>[],
    options?: SendOptions,
  ): Delivery | MultiRecordSendResult {
    if (this.#isKeyed && !this.#hasSent) this.#prepareForSending();
    this.#hasSent = true;
    return this.#context.producer().sendAs(this.#encoding, this.name, records, options);
  }

  /**
   * Creates a consumer of the topic, like `kafka.consumer`.
   * @example
   * for await (const { value } of orders.consumer({ group: "billing" })) await bill(value);
   */
  consumer(
    options: Omit<ConsumerOptions<Key, Value>, "topics" | "partitions" | "key" | "value"> = {},
  ): Consumer<Key, Value> {
    checkOption("topic.consumer", "options", options, objectRule);
    const { name, key, value } = this;
    return this.#context.kafka.consumer({ ...options, topics: name, key, value });
  }

  /**
   * Loads the topic into memory and follows it, like `kafka.table`.
   * @example
   * const spent = await orders.table({ initial: () => 0, evolve: (sum, { cents }) => sum + cents });
   * console.log(spent.rows.get("ann"));
   */
  async table<Row = NonNullable<Value>, RowKey = Key>(
    options: Omit<TableOptions<Key, Value, Row, RowKey>, "key" | "value"> = {},
  ): Promise<TopicTable<RowKey, Row>> {
    checkOption("topic.table", "options", options, objectRule);
    const { name, key, value } = this;
    return this.#context.kafka.table(name, { ...options, key, value });
  }

  /**
   * Reads the committed records of one key, oldest first. Await the result for a list, or iterate over it.
   * @example
   * const accounts = kafka.topic("accounts", { value: json<{ cents: number }>(), keyed: true });
   * for (const { offset, value } of await accounts.history("alice")) console.log(offset, value.cents);
   */
  history(key: KeyInput, options: HistoryOptions = {}): KeyHistory<Key, Value> {
    return new LazyHistory(() => this.#withKeys("history", (keys) => keys.history(key, options)));
  }

  /** Returns the last committed record of a key, or undefined if the key has none. */
  last(key: KeyInput, options: CallOptions = {}): Promise<KeyRecord<Key, Value> | undefined> {
    return this.#withKeys("last", (keys) => keys.last(key, options));
  }

  /**
   * Yields the history of a key and then its new records, until the signal aborts or the client closes. All loops of a
   * client share one consumer of the topic.
   * @example
   * const chats = kafka.topic("chats", { keyed: true });
   * for await (const { value } of chats.follow("conversation-7")) console.log(value);
   */
  follow(key: KeyInput, options: FollowOptions = {}): AsyncIterableIterator<KeyRecord<Key, Value>> {
    return closableIterator((closed) =>
      flattenPages(() => this.#withKeys("follow", (keys) => keys.follow(key, options, closed)), options?.signal),
    );
  }

  /**
   * Writes all values to a key, or none, and only if the key's last record has the offset `after`. Otherwise it rejects
   * with APPEND_CONFLICT. It needs Samsa's brokers.
   * @example
   * const accounts = kafka.topic("accounts", { value: json<{ cents: number }>(), keyed: true });
   * const events = await accounts.history("alice");
   * await accounts.append("alice", [{ cents: -700 }], { after: events.at(-1)?.offset ?? null });
   */
  append(key: KeyInput, values: readonly ValueInput[], options: AppendOptions): Promise<AppendResult> {
    return this.#withKeys("append", (keys) => keys.append(key, values, options));
  }

  /**
   * Answers a request with the records of a key as server-sent events, whose data is the value as JSON. An
   * `EventSource` continues without a gap or a repeat. The route must check that its user may read the key.
   * @example
   * const chats = kafka.topic("chats", { keyed: true });
   * const GET = (request: Request) => chats.respond(request, "lobby");
   */
  respond(request: Request, key: KeyInput, options?: RespondOptions<Key, Value>): Promise<Response>;
  /** The same for `node:http`, Express and Fastify. It resolves when the response has ended. */
  respond(
    request: HttpRequest,
    response: HttpResponse,
    key: KeyInput,
    options?: RespondOptions<Key, Value>,
  ): Promise<void>;
  respond(...given: readonly unknown[]): Promise<unknown> {
    return this.#withKeys("respond", (keys) => keys.respond(given));
  }

  /** It awaits only once, so that an `append` begins before a `kafka.close()` that directly follows it. */
  async #withKeys<Result>(
    method: string,
    use: (keys: TypedKeys<Key, Value>) => Result | Promise<Result>,
  ): Promise<Result> {
    if (!this.#isKeyed)
      throw new KafkaError("BAD_OPTION", `topic.${method} needs kafka.topic("${this.name}", { keyed: true })`);
    return use((await this.#context.kafka.keys()).typed(this.name, this.#encoding));
  }

  /** The records wait for a missing topic, and fail by themselves if it never comes. */
  #prepareForSending(): void {
    const { kafka, logger } = this.#context;
    kafka
      .keys()
      .then((keys) => keys.topic(this.name).prepareInBackground())
      .catch((error: unknown) => logger.warn("A keyed topic could not be prepared", { topic: this.name, error }));
  }
}
