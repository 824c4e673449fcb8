/** The time left of loads and indexes, whose work takes a known time. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { WholeTaskContext } from "@samsa/streams/internals";
import { type LongWork, LongWorkMeter } from "./long-work.ts";
import type { WholeCircuit } from "./whole-circuit.ts";

const rows = 1000;

interface Moment {
  readonly builtRows?: readonly (readonly [id: number, rows: number])[];
  readonly orderedIds?: readonly number[];
  readonly load?: { readonly recordCount: number; readonly storedShare: number; readonly isDone: boolean };
  readonly lag?: number;
}

/** The moments are two seconds apart. Returns the work at the last one. */
function measure(moments: readonly Moment[]): LongWork {
  const meter = new LongWorkMeter();
  const all = moments.map(({ builtRows = [], orderedIds = [], load, lag = 0 }, at) => {
    const circuit = { result: { size: rows, indexes: { builtRows, orderedIds } }, load };
    const kafka = { cluster: { world: { clock: { monotonicMs: () => 2000 * at } } } };
    const context = { inputs: { position: 0, lag, isAtEnd: lag === 0 }, kafka };
    return meter.measure(circuit as unknown as WholeCircuit, context as WholeTaskContext, load !== undefined);
  });
  return all.at(-1) as LongWork;
}

test("the time left of an index does not depend on the one that was built before it", () => {
  const ofIndex = (id: number, built: readonly number[]): Moment[] =>
    built.map((each) => ({ builtRows: [[id, each]] }));
  assert.deepEqual(measure([...ofIndex(1, [190, 500, 900]), ...ofIndex(2, [100, 200])]).indexes, [[2, 200, 16]]);
});

test("the time left of a load includes its indexes, until the last one is built", () => {
  const reading = (orderedIds: readonly number[]): Moment[] =>
    [100, 200].map((read) => ({
      orderedIds,
      lag: rows - read,
      load: { recordCount: read, storedShare: 0, isDone: false },
    }));
  assert.deepEqual([measure(reading([])).secondsLeft, measure(reading([1, 2, 3, 4])).secondsLeft], [22, 42]);
  const load = { recordCount: rows, storedShare: 1, isDone: false };
  const indexing = [250, 500].map((built): Moment => ({ orderedIds: [1], builtRows: [[1, built]], load }));
  assert.equal(measure(indexing).secondsLeft, 4);
});

test("a load that reads on after its sort has a time left", () => {
  const load = { recordCount: rows, storedShare: 1, isDone: true };
  assert.equal(measure([900, 800].map((lag) => ({ lag, load }))).secondsLeft, 16);
});
