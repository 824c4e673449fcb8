/** The operators of a consistent view, without topics. They start again from their stores after each transaction. */

import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../common/values/sql-value.ts";
import { buildQueryDataflow } from "../../engine/dataflow/build-dataflow.ts";
import { Circuit } from "../../engine/dataflow/circuit.ts";
import type { DataflowNode } from "../../engine/dataflow/nodes.ts";
import { pickColumns, requireWeight } from "../../engine/dataflow/operators/operator.ts";
import { createSourceDecoder, scansBySource } from "../../engine/views/source-decoder.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import { planStandardQuery } from "../../language/postgresql/plan-query.ts";
import { syntaxOf } from "../../language/settings/statement-version.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import type { CreateView } from "../../language/statements/views.ts";
import { LsmStore } from "../../storage/stores/lsm/lsm-store.ts";
import type { OperatorStore } from "../../storage/stores/operator-store.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import type { SimulatedInput } from "./simulated-view.ts";

export class TestCircuit {
  transactions = 0;
  yields = 0;
  changelogBytes = 0;
  /** The most results between two yields. */
  resultsInStepMax = 0;
  readonly #root: DataflowNode;
  readonly #rowsMax: number;
  readonly #stores = new Map<unknown, InMemoryStoreRows>();
  readonly #weights = new Map<string, number>();
  #circuit: Circuit;
  #resultsInStep = 0;
  #offset = 0;

  /** `rowsMax` is the budget of a transaction. The statements are in the dialect `postgresql`. */
  constructor(sources: string, query: string, rowsMax: number = Number.POSITIVE_INFINITY) {
    const service = openTestService();
    runStatements(service, `SET 'samsa.sql.dialect' = 'postgresql'; ${sources}`);
    const [create] = parseStatements(`CREATE MATERIALIZED VIEW v AS ${query};`, syntaxOf(service));
    const plan = planStandardQuery(create as CreateView, service.context, "view");
    this.#root = buildQueryDataflow(
      { ...plan, isOneTask: true },
      plan.fields.map(({ column }) => column),
    );
    this.#rowsMax = rowsMax;
    this.#circuit = this.#open();
  }

  /** The values are in the order of the declaration. The first is a table's key, or a stream's offset too. */
  write(name: string, values: Row, isDeletion = false): void {
    for (const [node, emit] of this.#circuit.inlets) {
      if (node.type !== "scan" || node.source.topic !== name) continue;
      const names = node.source.columns.map((column) => column.name);
      const all = relationOfSource(node.source, name).columns.map(
        (column) => values[Math.max(0, names.indexOf(column.name))] ?? null,
      );
      const row = pickColumns(all, node.columns);
      emit(node.key === undefined ? row : [values.slice(0, 1), 0, 0, isDeletion ? null : row, []], 1);
    }
  }

  send(inputs: readonly SimulatedInput[]): void {
    const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));
    for (const [source, scans] of scansBySource(this.#circuit)) {
      const feed = createSourceDecoder(source, scans, ({ reason }) => {
        throw new Error(reason);
      });
      for (const { topic, key, value, timestamp, partition } of inputs)
        if (topic === source.topic)
          feed(
            { key: bytesOf(key), value: bytesOf(value), timestamp, headers: [] },
            { partition, offset: this.#offset++ },
          );
    }
  }

  /** The entries of all stores. */
  get stateSize(): number {
    return this.#circuit.stores.reduce((sum, { size }) => sum + size, 0);
  }

  /** Returns the rows at that time, as sorted texts. */
  settle(nowMs = 0, watermarkMs?: number): string[] {
    for (let hasBacklog = true; hasBacklog; this.transactions++) {
      this.#circuit.nowMs = nowMs;
      for (const _ of this.#circuit.flush(watermarkMs)) {
        this.#resultsInStep = 0;
        this.yields++;
      }
      for (const { reason } of this.#circuit.takeErrors()) throw new Error(reason);
      hasBacklog = this.#circuit.hasBacklog;
      this.#circuit = this.#open();
    }
    return [...this.#weights].flatMap(([text, weight]) => new Array<string>(weight).fill(text)).sort();
  }

  #open(): Circuit {
    const writeChange = (_: Buffer, value: Buffer | null): void => {
      this.changelogBytes += value?.length ?? 0;
    };
    const openStore = (owner: unknown): OperatorStore => {
      const rows = this.#stores.getOrInsertComputed(owner, () => new InMemoryStoreRows(() => 1));
      return new LsmStore({ rows, writeChange });
    };
    const circuit = new Circuit({
      isWhole: true,
      isFinal: () => false,
      reportLate: () => {},
      bufferBytesMax: () => (this.#rowsMax < 100 ? 1000 : Number.POSITIVE_INFINITY),
      openStore,
      budget: { store: openStore("backlogs"), rowsMax: this.#rowsMax, isShared: true, isSpent: false },
    });
    circuit.add(this.#root, (row, weight) => {
      this.#weights.set(row.join(), requireWeight((this.#weights.get(row.join()) ?? 0) + weight));
      this.resultsInStepMax = Math.max(this.resultsInStepMax, ++this.#resultsInStep);
    });
    return circuit;
  }
}
