/** A topic's name and types, declared once for its producers, consumers, tables and streams. */
import { checkOption, objectRule } from "./check-options.ts";
import type { Consumer } from "./consumer/consumer.ts";
import type { ConsumerOptions } from "./consumer/consumer-options.ts";
import type { Kafka } from "./kafka.ts";
import { KafkaError } from "./kafka-error.ts";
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
}

interface TopicContext {
  readonly kafka: Kafka;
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

  /** @internal */
  constructor(context: TopicContext, name: string, { key, value }: TopicOptions<Key, Value>) {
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
}
