/** Adds steps by name, like the Processor API of Kafka Streams. They can follow the steps of streams too. */
import { KafkaError } from "@samsa/client";
import type { TopologyBuilder } from "../graph/topology-builder.ts";
import { customProcessorOperator, type Processor, type RecordContext } from "../operators/process.ts";
import { withWaiting } from "../operators/waiting-steps.ts";
import type { RecordTypes } from "../records/stream-record.ts";
import type { WithStores } from "./custom-stores.ts";
import { withDefaultTypes } from "./options.ts";

interface Behind {
  /** The names of the parent steps. */
  readonly from: string | readonly string[];
}

/** Adds sources, processors and sinks by name. `builder.graph()` returns it. */
export class Graph {
  readonly #topology: TopologyBuilder;

  /** @internal */
  constructor(topology: TopologyBuilder) {
    this.#topology = topology;
  }

  /** Adds a step that reads the topics. */
  source<Key, Value>(
    name: string,
    topics: string | readonly string[],
    types: Partial<RecordTypes<Key, Value>> = {},
  ): this {
    this.#topology.addSource(name, [topics].flat(), this.#typesOf(name, types));
    return this;
  }

  /** Adds your own processor after the steps in `from`. */
  processor<Key, Value>(
    name: string,
    create: () => Processor<Key, Value, RecordContext<unknown, unknown>>,
    { from, stores = [] }: Behind & WithStores,
  ): this {
    this.#topology.addProcessor(name, this.#known(from, name), withWaiting(customProcessorOperator(create, stores)));
    const storeNames = stores.map((store) => store.name);
    this.#topology.connectStores(name, storeNames);
    return this;
  }

  /** Adds a step that writes the records of the steps in `from` to the topic. */
  sink<Key, Value>(name: string, topic: string, { from, ...types }: Behind & Partial<RecordTypes<Key, Value>>): this {
    this.#topology.addSink(name, this.#known(from, name), topic, this.#typesOf(name, types));
    return this;
  }

  #typesOf<Key, Value>(name: string, { key, value }: Partial<RecordTypes<Key, Value>>): RecordTypes<Key, Value> {
    return withDefaultTypes({ key, value }, name, this.#topology);
  }

  #known(from: string | readonly string[], name: string): string[] {
    const parents = [from].flat();
    for (const parent of parents)
      if (!this.#topology.steps.some((step) => step.name === parent))
        throw new KafkaError(
          "BAD_OPTION",
          `${name} cannot follow ${parent}, which does not exist yet: add ${parent} first`,
        );
    return parents;
  }
}
