/** The stores of one task, each opened when a step first requests it. */
import { KafkaError } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { changelogTopicName } from "../graph/internal-topics.ts";
import type { Topology } from "../graph/topology.ts";
import type { OutgoingRecord, TopicRecord } from "../records/topic-record.ts";
import type { StoreRows } from "../stores/rows.ts";
import type { ChangelogWriter, StoreDefinition } from "../stores/store-definition.ts";
import type { GlobalTables } from "./global-tables.ts";
import type { RecordEffects } from "./record-effects.ts";
import type { TaskCacheContext } from "./task-cache.ts";

export interface TaskStoresContext {
  readonly applicationId: string;
  readonly partition: number;
  readonly logger: Logger;
  /** `step` is the sending step, and `source` the record that the result comes from; undefined for timers. */
  readonly send: (record: OutgoingRecord, step: string, source: TopicRecord | undefined) => void;
  readonly limits?: TaskCacheContext["limits"];
  readonly openRows: (store: string, definition: StoreDefinition) => StoreRows;
  /** Required if the application has global tables. */
  readonly globalTables?: GlobalTables;
}

export class TaskStores {
  readonly #topology: Topology;
  readonly #context: TaskStoresContext;
  readonly #task: { readonly record: TopicRecord | undefined };
  readonly #effects: RecordEffects | undefined;
  readonly #open = new Map<string, unknown>();
  #isClosed = false;

  constructor(
    topology: Topology,
    context: TaskStoresContext,
    task: { readonly record: TopicRecord | undefined },
    effects: RecordEffects | undefined,
  ) {
    this.#effects = effects;
    this.#topology = topology;
    this.#context = context;
    this.#task = task;
  }

  get<Store>(name: string): Store {
    if (!this.#open.has(name)) this.#open.set(name, this.#opened(name));
    return this.#open.get(name) as Store;
  }

  /** A call that outlives its task must not change the rows, because the next task may continue with them. */
  close(): void {
    this.#isClosed = true;
  }

  #opened(name: string): unknown {
    const global = this.#context.globalTables?.store(name);
    if (global !== undefined) return global;
    const definition = this.#topology.stores.get(name);
    if (definition === undefined) throw new Error(`the topology has no store ${name}`);
    const { applicationId, partition, send, openRows } = this.#context;
    const topic = changelogTopicName(applicationId, name);
    const noteEffect = this.#effects?.ofStore(name);
    const writeChange: ChangelogWriter = (key, value, timestamp, headers = []) => {
      if (this.#isClosed)
        throw new KafkaError("CLOSED", `the store ${name} cannot be written, because its task is closed`);
      if (definition.changelog !== false)
        send({ topic, partition, key, value, timestamp, headers }, `the store ${name}`, this.#task.record);
      noteEffect?.();
    };
    const { limits } = this.#context;
    const checkChange =
      limits &&
      ((bytes: number, timestamp: number): void => {
        const refusal = limits.refusalOf({ topic, timestamp }, bytes);
        if (refusal !== undefined) throw refusal;
      });
    return definition.open({ name, rows: openRows(name, definition), writeChange, checkChange });
  }
}
