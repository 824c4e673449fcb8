/** For tests: one task with all steps, which commits only on request. A crash drops all since then, as exactly-once does. */
import { silentLogger } from "@samsa/env";
import { TimePlan } from "../src/graph/time-plan.ts";
import type { Topology } from "../src/graph/topology.ts";
import type { OutgoingRecord } from "../src/records/topic-record.ts";
import { StreamTask, type StreamTaskContext } from "../src/runtime/task.ts";
import { InMemoryTaskState } from "../src/stores/memory/memory-storage.ts";
import { TestClock } from "../src/testing/test-clock.ts";

export type FixtureInput = readonly [topic: string, key: string, value: unknown, timestamp?: number];

export class TaskFixture {
  task: StreamTask;
  readonly written: OutgoingRecord[] = [];
  readonly #open: () => StreamTask;
  readonly #state = new InMemoryTaskState();
  #uncommitted: FixtureInput[] = [];
  #committed: Pick<StreamTask, "done" | "processorTimesMs"> = { done: new Map(), processorTimesMs: new Map() };
  #committedCount = 0;
  #offset = 0;

  constructor(topology: Topology, options: Partial<StreamTaskContext> = {}) {
    const context: StreamTaskContext = {
      applicationId: "app",
      partition: 0,
      logger: silentLogger,
      clock: new TestClock(),
      timePlan: new TimePlan(topology, "app"),
      send: (record) => {
        this.written.push(record);
        if (this.task.topics.includes(record.topic)) this.#add(record);
      },
      openRows: (name, definition) => this.#state.openRows(name, definition),
      wake: () => {},
      requestCommit: () => {},
      ...options,
    };
    this.#open = () => new StreamTask(topology, topology.steps, context);
    this.task = this.#open();
  }

  /** The value is sent as JSON. */
  send(...input: FixtureInput): void {
    const [topic, key, value, timestamp = 0] = input;
    this.#uncommitted.push(input);
    const bytes = value === null ? null : Buffer.from(JSON.stringify(value));
    this.#add({ topic, partition: 0, key: Buffer.from(key), value: bytes, timestamp, headers: [] });
    while (this.task.processNext());
    this.task.runTimers();
  }

  commit(): void {
    for (this.task.prepareCommit(); this.task.waiting > 0; this.task.prepareCommit()) while (this.task.processNext());
    this.#state.commit(new Map());
    this.#committed = { done: this.task.done, processorTimesMs: new Map(this.task.processorTimesMs) };
    this.#committedCount = this.written.length;
    this.#uncommitted = [];
  }

  /** Starts a new task at the last commit, and sends the later records again. */
  crash(): void {
    this.#state.abort();
    this.written.length = this.#committedCount;
    this.task = this.#open();
    for (const [topic, { timeMs }] of this.#committed.done) this.task.startAt(topic, timeMs);
    for (const [store, timeMs] of this.#committed.processorTimesMs) this.task.processorTimesMs.set(store, timeMs);
    for (const input of this.#uncommitted.splice(0)) this.send(...input);
  }

  /** Returns the records of a topic as `key=value`. */
  lines(topic: string): string[] {
    return this.written.filter((record) => record.topic === topic).map(({ key, value }) => `${key}=${value}`);
  }

  #add(record: OutgoingRecord): void {
    this.task.add({ ...record, partition: 0, offset: this.#offset++ }, -1);
  }
}
