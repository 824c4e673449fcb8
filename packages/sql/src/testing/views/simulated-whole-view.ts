/** Runs a consistent view without a broker. Each step starts again from the store. */

import { InMemoryStoreRows, type WholeTaskContext } from "@samsa/streams/internals";
import type { PersistentQuery } from "../../engine/catalogue/persistent-query.ts";
import { viewFingerprintOf } from "../../engine/catalogue/plan-fingerprint.ts";
import type { ProcessingError } from "../../engine/records/graph-context.ts";
import { sharedStoreDefinition } from "../../engine/views/task/shared-store.ts";
import { type ViewDefinition, WholeCircuit } from "../../engine/views/task/whole-circuit.ts";
import { buildWholeTopology } from "../../engine/views/task/whole-topology.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import type { TestService } from "../test-service.ts";
import { type SimulatedInput, type SimulatedOutput, simulatedOutputOf } from "./simulated-view.ts";

const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));

export class SimulatedWholeView {
  /** The records of the view's topic. */
  readonly records: SimulatedOutput[] = [];
  readonly problems: ProcessingError[] = [];
  readonly fingerprint: string | undefined;
  readonly #view: ViewDefinition;
  readonly #store = { rows: new InMemoryStoreRows(sharedStoreDefinition.groupBytes), writeChange: (): void => {} };
  readonly #inputs = { streamTimeMs: -1, watermarkMs: -1, recordWatermarkMs: -1, reportLate: (): void => {} };
  readonly #nextOffsets = new Map<string, number>();
  #circuit: WholeCircuit;
  #step = 0;

  /** The last statement creates the view, with `TASKS = 1`. */
  constructor(statements: string, service: TestService = openTestService()) {
    runStatements(service, statements);
    const query = [...service.catalogue.queries.values()].at(-1) as PersistentQuery;
    const target = service.catalogue.sources.get(query.into) as DataSource;
    this.fingerprint = viewFingerprintOf({ catalogue: service.catalogue, queryId: query.id });
    this.#view = buildWholeTopology(query, target, "progress", (problem) => this.problems.push(problem)).view;
    this.#circuit = this.#open();
  }

  /** What a later release must understand: the entries of all stores without their times, and the records. */
  get storedData(): unknown[] {
    const { stores, result } = this.#circuit;
    const entries = Array.from(stores, ([name, store]) => [
      name,
      Array.from(store.scan("\0", ""), ([key, row]) => [key, store === result ? row.slice(1) : row]),
    ]);
    return [entries, this.records.map(({ key, value, headers }) => [key, value, headers])];
  }

  /** Reads the inputs in their order, and publishes. `nowMs` is the value of `now()`. */
  async step(inputs: readonly SimulatedInput[], nowMs = 0): Promise<void> {
    const circuit = this.#circuit;
    const sources = circuit.createSources();
    for (const { topic, partition, key, value, timestamp } of inputs) {
      const source = sources.find((each) => each.topic === topic);
      if (source === undefined) continue;
      const offset = this.#nextOffsets.get(`${topic}-${partition}`) ?? 0;
      this.#nextOffsets.set(`${topic}-${partition}`, offset + 1);
      const record = { topic, partition, offset, key: bytesOf(key), value: bytesOf(value), timestamp, headers: [] };
      record.timestamp = source.timeOf?.(record, -1) ?? timestamp;
      this.#inputs.streamTimeMs = Math.max(this.#inputs.streamTimeMs, record.timestamp);
      source.process(record);
    }
    if (sources.some(({ timeOf }) => timeOf)) this.#inputs.watermarkMs = this.#inputs.streamTimeMs;
    do await circuit.flush(nowMs);
    while (circuit.hasBacklog);
    await circuit.run(circuit.publish(""));
    this.#step++;
    this.#circuit = this.#open();
  }

  #open(): WholeCircuit {
    const clock = { nowMs: () => Number.MAX_SAFE_INTEGER, monotonicMs: () => 0 };
    const context = {
      kafka: { cluster: { world: { clock } } },
      inputs: this.#inputs,
      store: () => this.#store,
      outputRoom: () => undefined,
      send: (record: Parameters<typeof simulatedOutputOf>[0]) => this.records.push(simulatedOutputOf(record)),
    } as unknown as WholeTaskContext;
    return new WholeCircuit(this.#view, context, {
      step: this.#step,
      isInStep: false,
      watermarkMs: this.#inputs.watermarkMs,
    });
  }
}
