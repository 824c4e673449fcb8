/** Runs the tasks of a view without a broker, in an order that a seed chooses, with commits and crashes in between. */

import type { Random } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows, type Operator, type OperatorContext, type StreamRecord } from "@samsa/streams/internals";
import type { Row } from "../../common/values/sql-value.ts";
import type { PersistentQuery } from "../../engine/catalogue/persistent-query.ts";
import { viewFingerprintOf } from "../../engine/catalogue/plan-fingerprint.ts";
import type { ProcessingError } from "../../engine/records/graph-context.ts";
import { buildQueryTopology } from "../../engine/running/query-graph.ts";
import type { QueryTopology } from "../../engine/topology/query-topology.ts";
import { viewTasksProperty } from "../../language/settings/settings.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { groupPrefixLength, type StoreEntry } from "../../storage/stores/operator-store.ts";
import { PagedStore } from "../../storage/stores/paged-store.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import type { TestService } from "../test-service.ts";

export interface SimulatedInput {
  readonly topic: string;
  readonly partition: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly timestamp: number;
}

export interface SimulatedOutput {
  readonly key: string;
  readonly value: string | null;
  readonly timestamp: number;
  readonly headers: readonly string[];
}

export function simulatedOutputOf({ key, value, timestamp, headers }: StreamRecord): SimulatedOutput {
  const texts = headers.map((header) => `${header.key}=${header.value}`);
  return { key: String(key), value: value === null ? null : String(value), timestamp, headers: texts };
}

type WireRecord = StreamRecord<Buffer | null, Buffer | null> & { decoded?: unknown };

interface Task {
  readonly stage: string;
  readonly topic: string;
  readonly partition: number;
  readonly input: WireRecord[];
  readonly stores: Map<string, InMemoryStoreRows>;
  operator: Operator | undefined;
  position: { readonly offset: number; readonly timeMs: number };
  committed: Task["position"];
  watermarkMs: number;
  /** Delivers a record of the open transaction. */
  readonly uncommitted: (() => void)[];
}

/** Counts the entries that are read or written. */
class CountingStore extends PagedStore {
  onEntry = (): void => {};

  override get(key: string): Row | undefined {
    this.onEntry();
    return super.get(key);
  }

  override write(key: string, value: Row | undefined): number {
    this.onEntry();
    return super.write(key, value);
  }

  override *scan(first: string, last?: string): Generator<StoreEntry, void, undefined> {
    this.onEntry();
    for (const entry of super.scan(first, last)) {
      this.onEntry();
      yield entry;
    }
  }

  override lastBefore(prefix: string, end: string): StoreEntry | undefined {
    this.onEntry();
    return super.lastBefore(prefix, end);
  }
}

export const sourcePartitions = 3;
const { clock } = createSimulation({ seed: 1 }).world("views");
const text = (given: string | null): Buffer | null => (given === null ? null : Buffer.from(given));

export class SimulatedView {
  /** The records of the view's topic. */
  readonly records: SimulatedOutput[] = [];
  readonly problems: ProcessingError[] = [];
  readonly fingerprint: string | undefined;
  readonly #topology: QueryTopology["builder"]["topology"];
  readonly #tasks: Task[] = [];
  readonly #random: Random;
  /** The entries of stores that were read or written, and the records that were sent. */
  work = 0;
  /** The bytes that were written to repartition topics. */
  repartitionedBytes = 0;

  /** The last statement creates the view. */
  constructor(statements: string, random: Random, tasks = 3, service: TestService = openTestService()) {
    service.set(viewTasksProperty, String(tasks));
    runStatements(service, statements);
    const query = [...service.catalogue.queries.values()].at(-1) as PersistentQuery;
    const target = service.catalogue.sources.get(query.into) as DataSource;
    this.fingerprint = viewFingerprintOf({ catalogue: service.catalogue, queryId: query.id });
    this.#random = random;
    this.#topology = buildQueryTopology(query, target, (problem) => this.problems.push(problem)).builder.topology;
    for (const {
      name,
      topics: [topic = ""],
    } of this.#topology.steps.filter((step) => step.kind === "source"))
      for (
        let partition = 0;
        partition < (this.#topology.repartitionPartitions.get(topic) ?? sourcePartitions);
        partition++
      ) {
        const position = { offset: 0, timeMs: -1 };
        const empty = { input: [], stores: new Map(), operator: undefined, watermarkMs: -1, uncommitted: [] };
        this.#tasks.push({
          stage: name.replace("-input", ""),
          topic,
          partition,
          position,
          committed: position,
          ...empty,
        });
      }
  }

  get written(): (readonly [key: string, value: string | null])[] {
    return this.records.map(({ key, value }) => [key, value]);
  }

  /** The values in the compacted topic, sorted. */
  get rows(): string[] {
    return [...new Map(this.written).values()].filter((value) => value !== null).sort();
  }

  /** The entries of all stores but that of the result. */
  get stateSize(): number {
    const stores = this.#tasks.flatMap((task) => [...task.stores].filter(([name]) => !name.startsWith("result")));
    return stores.reduce(
      (sum, [, rows]) => sum + [...new PagedStore({ rows, writeChange: () => {} }).scan("\0", "")].length,
      0,
    );
  }

  /** What a later release must understand: the entries of all stores, and the records of all topics. */
  get storedData(): unknown[] {
    const ofTasks = this.#tasks.map(({ topic, input, stores }) => [
      topic,
      input.map(({ value }) => value?.toString("hex")),
      Array.from(stores, ([name, rows]) => [name, [...new PagedStore({ rows, writeChange: () => {} }).scan("\0", "")]]),
    ]);
    return [ofTasks, this.written];
  }

  /** Damages the state. */
  loseStores(kind: string): void {
    for (const task of this.#tasks) {
      for (const name of task.stores.keys()) if (name.startsWith(kind)) task.stores.delete(name);
      task.operator = undefined;
    }
  }

  send({ topic, partition, key, value, timestamp }: SimulatedInput): void {
    this.#taskOf(topic, partition)?.input.push({ key: text(key), value: text(value), timestamp, headers: [] });
  }

  /** Lets some tasks take a few records. Each then commits or crashes. */
  stir(turns: number): void {
    for (let turn = 0; turn < turns; turn++) {
      const busy = this.#tasks.filter(({ input, position }) => position.offset < input.length);
      const task = busy[this.#random.integer(Math.max(1, busy.length))];
      if (task === undefined) return;
      this.#process(task, 1 + this.#random.integer(3)).beforeCommit?.();
      if (this.#random.integer(8) > 0) this.#commit(task);
      else this.#crash(task);
    }
  }

  /** Processes everything, and passes the watermark on. */
  settle(): void {
    const { watermarks, untimedSources, repartitionTopics } = this.#topology;
    const timed = this.#tasks.filter(
      ({ stage, topic }) => watermarks && !repartitionTopics.has(topic) && !untimedSources.has(`${stage}-input`),
    );
    for (const task of this.#tasks) {
      const operator = this.#process(task, Number.POSITIVE_INFINITY);
      const watermarkMs = timed.length === 0 ? -1 : Math.min(...timed.map(({ position }) => position.timeMs));
      if (watermarkMs > task.watermarkMs) operator.advanceWatermark?.(watermarkMs);
      task.watermarkMs = watermarkMs;
      operator.beforeCommit?.();
      this.#commit(task);
    }
  }

  #process(task: Task, count: number): Operator {
    const operator = task.operator ?? this.#open(task);
    const source = `${task.stage}-input`;
    for (const given of task.input.slice(task.position.offset, task.position.offset + count)) {
      const { offset, timeMs } = task.position;
      const timestamp = this.#topology.times.get(source)?.(given, timeMs) ?? given.timestamp;
      task.position = { offset: offset + 1, timeMs: Math.max(timeMs, timestamp) };
      operator.process({
        ...given,
        timestamp,
        value: given.value && this.#topology.types.get(source)?.value.decode(given.value),
      });
    }
    return operator;
  }

  #commit(task: Task): void {
    for (const deliver of task.uncommitted.splice(0)) deliver();
    for (const rows of task.stores.values()) rows.commit();
    task.committed = task.position;
  }

  #crash(task: Task): void {
    task.uncommitted.length = 0;
    for (const rows of task.stores.values()) rows.revert();
    task.position = task.committed;
    task.operator = undefined;
  }

  #open(task: Task): Operator {
    const context: Partial<OperatorContext> = {
      clock,
      nowMs: Number.MAX_SAFE_INTEGER,
      get origin() {
        const offset = task.position.offset - 1;
        return { topic: task.topic, partition: task.partition, offset, decoded: task.input[offset]?.decoded };
      },
      get streamTimeMs() {
        return task.position.timeMs;
      },
      get inputTimeMs() {
        return task.position.timeMs;
      },
      get watermarkMs() {
        return task.watermarkMs;
      },
      store: <Store>(name: string) => {
        const rows = task.stores.getOrInsertComputed(name, () => new InMemoryStoreRows(groupPrefixLength));
        const state = new CountingStore({ rows, writeChange: () => {} });
        state.onEntry = () => void this.work++;
        return { state } as Store;
      },
      forwardTo: (sink, record) => void task.uncommitted.push(() => this.#deliver(sink, record)),
      reportLate: (reason) => void this.problems.push({ doing: "late", reason }),
      requestCommit: () => {},
      outputRoom: () => undefined,
    };
    task.operator = this.#topology.operators.get(task.stage)?.(context as OperatorContext) as Operator;
    task.operator.start?.();
    return task.operator;
  }

  #deliver(name: string, record: StreamRecord): void {
    const { steps, partitioners, types } = this.#topology;
    const sink = steps.find((step) => step.name === name);
    const task = this.#taskOf(
      sink?.kind === "sink" ? String(sink.topic) : "",
      partitioners.get(name)?.(record, 0) ?? 0,
    );
    this.work++;
    if (task === undefined) this.records.push(simulatedOutputOf(record));
    else {
      const value = types.get(name)?.value.encode(record.value) as Buffer;
      this.repartitionedBytes += value.length;
      task.input.push({ ...record, key: null, value });
    }
  }

  #taskOf(topic: string, partition: number): Task | undefined {
    return this.#tasks.find((task) => task.topic === topic && task.partition === partition);
  }
}
