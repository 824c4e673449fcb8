/** Runs the operators of a view for a single SELECT or push query, with their state in memory. */

import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../../common/values/value-bytes.ts";
import { Circuit, type CircuitHost } from "../../../engine/dataflow/circuit.ts";
import type { RepartitionNode } from "../../../engine/dataflow/nodes.ts";
import type { Work } from "../../../engine/dataflow/operators/operator.ts";
import type { ProcessingLog } from "../../../engine/records/graph-context.ts";
import type { Change } from "../../../storage/stores/change-set.ts";
import { groupPrefixLength } from "../../../storage/stores/operator-store.ts";
import { PagedStore } from "../../../storage/stores/paged-store.ts";
import { rowText } from "../../../storage/stores/sort-keys.ts";
import { type MemoryAccount, requireRoom } from "../query-memory.ts";
import type { Wait } from "./waits.ts";

export interface LocalQueryContext {
  readonly log: ProcessingLog;
  readonly memory: MemoryAccount;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Set to compare cursors with operators. */
  readonly needsOperators?: boolean | undefined;
  /** Gets the number of further steps of the operators or cursors. */
  readonly onWork?: (yields: number) => void;
}

const bufferBytesMin = 4 * 1024 * 1024;
/** Yields between two checks of the clock and the memory. */
const yieldsPerCheck = 16;
/** Up to this many insertions, equal results are not merged. */
const unmergedMax = 1000;

export class LocalCircuit {
  readonly circuit: Circuit;
  readonly slice: TimeSlice;
  readonly #isAppendOnly: boolean;
  readonly #context: LocalQueryContext;
  readonly #stores: InMemoryStoreRows[] = [];
  /** A list at first. Becomes a map by row once changes can cancel out. */
  #results: Change[] | Map<string, Change> = [];
  #resultBytes = 0;
  #accountedBytes = 0;

  constructor(
    root: RepartitionNode,
    isAppendOnly: boolean,
    context: LocalQueryContext,
    options?: Pick<CircuitHost, "observers" | "startsSmall">,
  ) {
    this.#context = context;
    this.#isAppendOnly = isAppendOnly;
    this.slice = new TimeSlice(context.clock, foregroundSliceMs);
    this.circuit = new Circuit({
      isWhole: true,
      ...options,
      isFinal: () => false,
      reportLate: () => {},
      requireMemory: (bytes) => requireRoom(context.memory, bytes),
      // A flush can change all stored rows. With a growing buffer, all flushes together take linear time.
      bufferBytesMax: () => Math.max(bufferBytesMin, this.#accountedBytes / 3),
      openStore: () => {
        const rows = new InMemoryStoreRows(groupPrefixLength);
        this.#stores.push(rows);
        return new PagedStore({ rows, writeChange: () => {} });
      },
    });
    this.circuit.add(root, (row, weight) => this.#addResult(row, weight));
  }

  /** Yields after each pause for the event loop. Ends early if the query is cancelled. */
  async *flush(): AsyncGenerator<void, void, undefined> {
    this.slice.begin();
    for (const wait of this.run(this.circuit.flush())) {
      yield void (await wait);
      if (this.#context.signal.aborted) return;
    }
  }

  /** Throws if the query needs too much memory. */
  *run(work: Work): Generator<Wait, void, undefined> {
    let yields = 0;
    for (const _ of work) {
      if (++yields % yieldsPerCheck > 0) continue;
      this.account();
      this.#context.onWork?.(yieldsPerCheck);
      if (this.slice.isOver) yield this.slice.pause();
    }
    this.account();
  }

  takeResults(): Change[] {
    for (const errors of this.circuit.takeErrors()) this.#context.log(errors);
    const results = this.#results;
    this.#results = [];
    this.#resultBytes = 0;
    return Array.isArray(results) ? results : [...results.values()];
  }

  /** Throws if the query needs too much memory. */
  account(): void {
    const before = this.#accountedBytes;
    this.#accountedBytes = this.#stores.reduce(
      (sum, { bytes }) => sum + bytes,
      this.circuit.bufferedBytes + this.#resultBytes,
    );
    this.#context.memory.add(this.#accountedBytes - before);
  }

  #addResult(row: Row, weight: number): void {
    const results = this.#results;
    if (!Array.isArray(results)) this.#merge(results, row, weight);
    else if (this.#isAppendOnly || (weight > 0 && results.length < unmergedMax)) {
      results.push({ row, weight });
      this.#resultBytes += bytesOf(row);
    } else {
      this.#results = new Map();
      this.#resultBytes = 0;
      for (const each of [...results, { row, weight }]) this.#merge(this.#results, each.row, each.weight);
    }
  }

  #merge(results: Map<string, Change>, row: Row, weight: number): void {
    const key = rowText(row);
    const change = results.get(key) ?? { row, weight: 0 };
    if (change.weight === 0) this.#resultBytes += bytesOf(row);
    change.weight += weight;
    if (change.weight !== 0) results.set(key, change);
    else if (results.delete(key)) this.#resultBytes -= bytesOf(row);
  }
}

const bytesOf = (row: Row): number => 2 * (entryBytes + estimateBytes(row));
