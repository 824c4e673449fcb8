/**
 * The state of a temporary view, which computes a live query incrementally in memory: the rows of its sources, its
 * operators (the *circuit*), its errors and its result. The operators emit rows with a *weight*, which is the number of
 * copies to add to the result, or to remove if it is negative.
 */

import assert from "node:assert";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import type { RowErrors } from "../../../engine/dataflow/error-counts.ts";
import { requireWeight } from "../../../engine/dataflow/operators/operator.ts";
import { sortIncrementally } from "../../../storage/stores/incremental-sort.ts";
import { orderedKeyOfColumns, rowText } from "../../../storage/stores/sort-keys.ts";
import type { StoreReader } from "../../reads/access/store-reader.ts";
import { errorOfFailure, firstFailureIn } from "../../reads/select/failures.ts";
import { LocalCircuit, type LocalQueryContext } from "../../reads/select/local-circuit.ts";
import { rowLimitRefusal } from "../refusals.ts";
import { liveRowsMax } from "../subscription.ts";
import type { ViewPlan } from "./plan-view.ts";
import { SourceRows, type WorkWithWaits } from "./source-rows.ts";

interface Result {
  readonly row: Row;
  /** A sort key that gives the order of the result. */
  readonly key: string;
  weight: number;
  encoded?: string;
}

export class ViewCircuit {
  readonly plan: ViewPlan;
  /** The rows of each source, by the source's name. */
  readonly sources: Map<string, SourceRows> = new Map();
  readonly #local: LocalCircuit;
  readonly #context: LocalQueryContext;
  /** The errors of the present rows, by the text that names the failing expression (`doing`). */
  readonly #errors = new Map<string, RowErrors>();
  readonly #results = new Map<string, Result>();
  /** Undefined if the results have changed since they were encoded. */
  #encoded: readonly string[] | undefined;
  #resultBytes = 0;
  #accountedBytes = 0;

  constructor(plan: ViewPlan, context: LocalQueryContext) {
    this.plan = plan;
    this.#context = context;
    this.#local = new LocalCircuit(plan.select.root, false, context);
    const inlets = [...this.#local.circuit.inlets].flatMap(([node, emit]) =>
      node.type === "scan" ? [[node, emit] as const] : [],
    );
    // The right sides of joins come first, so that few rows are padded and retracted again.
    for (const [source, own] of [...Map.groupBy(inlets, ([{ source }]) => source)].reverse())
      this.sources.set(source.name, new SourceRows(own, plan.filterOf(source)));
  }

  /** The expressions that fail for some of the present rows. */
  get errors(): RowErrors[] {
    return [...this.#errors.values()].filter(({ rows }) => rows > 0);
  }

  /** Throws if the view needs too much memory. */
  account(): void {
    const before = this.#accountedBytes;
    this.#accountedBytes = this.#resultBytes;
    for (const { bytes } of this.sources.values()) this.#accountedBytes += bytes;
    this.#context.memory.add(this.#accountedBytes - before);
    this.#local.account();
  }

  *refresh(storeOf: (name: string) => StoreReader, nowMs: number): WorkWithWaits {
    const { circuit } = this.#local;
    circuit.nowMs = nowMs;
    for (const [name, rows] of this.sources)
      for (const wait of rows.refresh(storeOf(name))) {
        yield wait;
        if (circuit.isFull) yield* this.#flush();
      }
    yield* this.#flush();
  }

  /**
   * Returns the result. Throws if it has too many rows, or if a row carries an error. A row that OFFSET skips must
   * exist, but an error in its fields does not count.
   */
  *encodeRows(encode: (row: Row) => string): Generator<void, readonly string[], undefined> {
    if (this.#encoded !== undefined) return this.#encoded;
    const { select, taintCount } = this.plan;
    const { fields, offset } = select;
    const rows: string[] = [];
    let position = 0;
    if (this.#results.size > liveRowsMax) throw rowLimitRefusal();
    for (const result of yield* sortIncrementally([...this.#results.values()], (each) => each))
      for (let copy = 0; copy < result.weight; copy++) {
        if (++position > liveRowsMax) throw rowLimitRefusal();
        const isSkipped = position <= offset;
        if (this.plan.carried.size > 0) {
          const failure = firstFailureIn(result.row.slice(isSkipped ? fields.length : 0, fields.length + taintCount));
          if (failure !== null) throw errorOfFailure(failure);
        }
        if (isSkipped) continue;
        if (result.encoded === undefined) yield this.#encode(result, encode);
        rows.push(result.encoded ?? assert.fail("The row is not encoded."));
      }
    this.#encoded = rows;
    return rows;
  }

  #encode(result: Result, encode: (row: Row) => string): void {
    this.#resultBytes -= bytesOf(result);
    result.encoded = encode(result.row);
    this.#resultBytes += bytesOf(result);
  }

  *#flush(): WorkWithWaits {
    const { circuit } = this.#local;
    yield* circuit.flush();
    for (const errors of circuit.takeErrors())
      if (errors.cause === undefined) this.#context.log(errors);
      else {
        const known = this.#errors.get(errors.doing);
        this.#errors.set(errors.doing, { ...known, ...errors, rows: errors.rows + (known?.rows ?? 0) });
      }
    for (const { row, weight } of this.#local.takeResults()) yield this.#addResult(row, weight);
  }

  #addResult(row: Row, weight: number): void {
    const id = rowText(row);
    const result = this.#results.get(id) ?? { row, key: orderedKeyOfColumns(row, this.plan.order), weight: 0 };
    const before = result.weight;
    result.weight = requireWeight(before + weight);
    this.#resultBytes += (Math.sign(result.weight) - Math.sign(before)) * bytesOf(result);
    if (result.weight === 0) this.#results.delete(id);
    else this.#results.set(id, result);
    this.#encoded = undefined;
  }
}

const bytesOf = ({ row, key, encoded = "" }: Result): number =>
  2 * (entryBytes + estimateBytes(row) + encoded.length) + key.length;
