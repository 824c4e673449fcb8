/** All operators of a pull or push query in standard SQL, with their state in memory. */

import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import { Circuit, type CircuitHost } from "../../dataflow/circuit.ts";
import type { Work } from "../../dataflow/operators/operator.ts";
import type { RepartitionStep } from "../../dataflow/steps.ts";
import type { ProcessingLog } from "../../records/graph-context.ts";
import type { Change } from "../../storage/change-set.ts";
import { groupPrefixLength } from "../../storage/operator-store.ts";
import { PagedStore } from "../../storage/paged-store.ts";
import { rowText } from "../../storage/sort-keys.ts";
import type { Row } from "../../values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../values/value-bytes.ts";
import type { MemoryAccount } from "../query-memory.ts";

export interface LocalQueryContext {
  readonly log: ProcessingLog;
  readonly memory: MemoryAccount;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Gets the number of further steps that the operators have taken. */
  readonly onWork?: (steps: number) => void;
}

const bufferBytesMin = 4 * 1024 * 1024;
/** Steps of work between two checks of the clock and the memory. */
const stepsPerCheck = 16;

export class LocalCircuit {
  readonly circuit: Circuit;
  readonly #context: LocalQueryContext;
  readonly #stores: InMemoryStoreRows[] = [];
  /** By their rows if they can cancel out, and otherwise by number. */
  readonly #results = new Map<string | number, Change>();
  #resultBytes = 0;
  #accountedBytes = 0;

  constructor(
    root: RepartitionStep,
    isAppendOnly: boolean,
    context: LocalQueryContext,
    observers?: CircuitHost["observers"],
  ) {
    this.#context = context;
    this.circuit = new Circuit({
      isWhole: true,
      observers,
      isFinal: () => false,
      reportLate: () => {},
      // A flush can change all stored rows. With a growing buffer, all flushes together take linear time.
      bufferBytesMax: () => Math.max(bufferBytesMin, this.#accountedBytes / 3),
      openStore: () => {
        const rows = new InMemoryStoreRows(groupPrefixLength);
        this.#stores.push(rows);
        return new PagedStore({ rows, writeChange: () => {} });
      },
    });
    this.circuit.add(root, (row, weight) =>
      this.#addResult(isAppendOnly ? this.#results.size : rowText(row), row, weight),
    );
  }

  /** Yields whenever it has let the event loop run. Throws if the query needs too much memory. */
  flush(): AsyncGenerator<void, void, undefined> {
    return this.run(this.circuit.flush());
  }

  /** Like `flush`, for other work. It ends early if the query is cancelled. */
  async *run(work: Work): AsyncGenerator<void, void, undefined> {
    const { clock, signal } = this.#context;
    const slice = new TimeSlice(clock, foregroundSliceMs);
    let steps = 0;
    for (const _ of work) {
      if (++steps % stepsPerCheck > 0) continue;
      this.account();
      this.#context.onWork?.(stepsPerCheck);
      if (!slice.isOver) continue;
      yield await slice.pause();
      if (signal.aborted) return;
    }
    this.account();
  }

  takeResults(): Change[] {
    for (const errors of this.circuit.takeErrors()) this.#context.log(errors);
    const results = [...this.#results.values()];
    this.#results.clear();
    this.#resultBytes = 0;
    return results;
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

  #addResult(key: string | number, row: Row, weight: number): void {
    const change = this.#results.get(key) ?? { row, weight: 0 };
    const bytes = 2 * (entryBytes + estimateBytes(row));
    if (change.weight === 0) this.#resultBytes += bytes;
    change.weight += weight;
    if (change.weight !== 0) this.#results.set(key, change);
    else if (this.#results.delete(key)) this.#resultBytes -= bytes;
  }
}
