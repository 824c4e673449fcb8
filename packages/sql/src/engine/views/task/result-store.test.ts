/** A map of each step's rows is the reference. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import { intType } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { ascending } from "../../../storage/stores/sort-keys.ts";
import { indexPrefix, rowsPrefix } from "./result-indexes.ts";
import type { RangeRequest, RowDecoder } from "./result-snapshot.ts";
import { ResultStore } from "./result-store.ts";
import { openSection, sharedStoreDefinition } from "./shared-store.ts";

function opener(): (step: number, isInStep: boolean) => ResultStore {
  const shared = { rows: new InMemoryStoreRows(sharedStoreDefinition.groupBytes), writeChange: () => {} };
  return (step, isInStep) => new ResultStore(openSection(shared, 16), openSection(shared, 1), step, isInStep);
}

const wholeEntries: RowDecoder = { fromBytes: (reader) => reader.value() as Row, fromEntry: ([, entry]) => entry };
const sorted = (rows: ReadonlyMap<string, Row>): Row[] => [...rows.keys()].sort().map((key) => rows.get(key) as Row);

for (const seed of [1, 2, 3])
  test(`snapshots of rows and indexes keep their step while later ones are written, stored, published and cleared (seed ${seed})`, () => {
    const { random } = createSimulation({ seed }).world("rows");
    const open = opener();
    const someKey = (): string => `\0k${random.integer(2000)}`;
    const [rows, topic] = [new Map<string, Row>(), new Map<string, Row>()];
    const states = [new Map(rows)];
    let store = open(0, false);
    let scans: (() => boolean)[] = [];
    let [bytes, finished] = [0, 0];
    const memory = {
      add: (more: number): void => {
        bytes += more;
      },
    };
    function read(): void {
      scans = scans.filter((next) => random.integer(4) > 0 || next());
      const step = states.length - 1 - random.integer(3);
      const [snapshot, expected] = [step > 0 ? store.snapshot(step, memory) : undefined, states[step]];
      assert(snapshot !== undefined || step < states.length - 1 || step === 0);
      if (snapshot === undefined || expected === undefined) return;
      const [index] = random.integer(2) === 0 ? snapshot.readyIndexes : [];
      const prefix = index === undefined ? rowsPrefix : indexPrefix(index);
      const [first, isBackward] = [index === undefined ? someKey() : prefix, random.integer(2) === 0];
      const wanted = sorted(expected).filter(([key]) => index !== undefined || String(key) >= first);
      if (index !== undefined) wanted.sort((one, other) => Number(one[3]) - Number(other[3]));
      const request: RangeRequest = { index, ranges: [[first, `${prefix}\xff`]], isBackward, count: 200 };
      const batches = random.integer(2) === 0 ? snapshot.read(request) : snapshot.readRows(request, wholeEntries);
      const found: Row[] = [];
      scans.push(() => {
        const { value } = batches.next();
        if (value !== undefined)
          return found.push(...("rows" in value ? value.rows : value.map(([, entry]) => entry))) >= 0;
        assert.equal(found.join(), (isBackward ? wanted.reverse() : wanted).join());
        snapshot.close();
        finished++;
        return false;
      });
    }
    function wantIndex(): void {
      store.hasSlowerView = (step) => step >= states.length - seed - 1;
      const column = { name: "N", type: intType, role: "value", ...ascending } as const;
      store.indexes.want(states.length >= seed ? [{ id: 7, name: "I", columns: [column] }] : [], { columns: [column] });
    }
    function restart(isInStep: boolean): void {
      for (const next of scans.slice(1)) while (next());
      store.close(new Error("closed"));
      assert.equal(bytes, 0);
      [store, scans] = [open(states.length - 1, isInStep), []];
      wantIndex();
    }
    for (let step = 1; step <= 15; step++) {
      wantIndex();
      for (let commits = random.integer(3) > 0 ? 1 : 3; commits > 0; commits--) {
        for (const key of Array.from({ length: step === 1 ? 2000 : 150 }, someKey)) {
          if (random.integer(3) === 0) rows.delete(key);
          else rows.set(key, [key, step, commits, [random.integer(50)]]);
          store.put(key, rows.get(key));
        }
        read();
        Array.from(store.indexes.update(step));
        if (commits === 1) break;
        store.storeUndoLog();
        if (random.integer(6) === 0) restart(true);
      }
      for (const [key, { before, after }] of store.changes("")) {
        assert.equal(String(before), String(topic.get(key)));
        if (after === undefined) topic.delete(key);
        else topic.set(key, after);
      }
      assert.equal(sorted(topic).join(), sorted(rows).join());
      store.endStep();
      store.published();
      states.push(new Map(rows));
      if (random.integer(10) === 0) restart(false);
      while (store.needsClearing) {
        read();
        Array.from(store.clearUndoLog(200));
      }
    }
    restart(false);
    assert(finished > 0);
  });

test("a snapshot that needs too much memory fails, and the view continues", () => {
  const store = opener()(1, false);
  const snapshot = store.snapshot(1, { add: (bytes) => assert(bytes < 0, "too much memory") });
  store.put("\0a", [1]);
  store.save();
  store.published();
  const all = { index: undefined, ranges: [["\0", "\x01"]], isBackward: false, count: undefined } as const;
  assert.throws(() => snapshot?.read(all).next(), /too much memory/);
  assert.deepEqual(
    store
      .snapshot(2, { add: () => {} })
      ?.read(all)
      .next().value,
    [["\0a", [1]]],
  );
});

test("a snapshot of an earlier step copies none of the later changes, and counts their memory until it closes", () => {
  const store = opener()(1, false);
  for (let step = 2; step <= 4; step++) {
    for (let id = 0; id < 100; id++) store.put(`\0${id}`, [step]);
    store.endStep();
    store.published();
  }
  const added: number[] = [];
  const snapshot = store.snapshot(2, { add: (bytes) => added.push(bytes) });
  const one = { index: undefined, ranges: [["\x007", "\x007\0"]], isBackward: false, count: undefined } as const;
  assert.deepEqual([...(snapshot?.read(one) ?? [])], [[["\x007", [2]]]]);
  snapshot?.close();
  assert.deepEqual(added.map(Math.sign), [1, -1]);
  assert.equal(added[0], -Number(added[1]));
});

for (const [count, steps] of [
  [400, 4],
  [1, 70],
] as const)
  test(`the step of a slower view stays readable through ${steps} steps of ${count} rows, and its blocks are removed later`, () => {
    const shared = { rows: new InMemoryStoreRows(sharedStoreDefinition.groupBytes), writeChange: () => {} };
    const open = (step: number) => new ResultStore(openSection(shared, 16), openSection(shared, 1), step, false);
    let store = open(0);
    const take = (step: number, rows: number): void => {
      for (let id = 0; id < rows; id++) store.put(`\0${id}`, [step, "x".repeat(3000)]);
      if (rows > 1 && step % 2 === 0) store.storeUndoLog();
      store.endStep();
      store.published();
      Array.from(store.clearUndoLog(1));
    };
    store.hasSlowerView = () => true;
    for (let step = 1; step <= steps; step++) take(step, step === 1 ? 400 : count);
    const all = { index: undefined, ranges: [["\0", "\x01"]], isBackward: false, count: undefined } as const;
    const entries = [...(store.snapshot(1, { add: () => {} })?.read(all) ?? [])].flat();
    assert.equal(entries.map(([, [step]]) => step).join(""), "1".repeat(400));
    store = open(steps);
    for (let id = 0; id < 2000; id++) store.write(`\0${id}`, undefined);
    take(steps + 1, 0);
    assert.equal([...shared.rows.range()].length, 1);
  });

test("an index is built again if its collation has another version", () => {
  const open = opener();
  const hasWorkAfterStart = (version: string | undefined): boolean => {
    const { indexes } = open(1, false);
    const collation = version === undefined ? undefined : { name: "x", version, keyOf: String };
    const column = { name: "N", type: intType, role: "value", ...ascending, collation } as const;
    indexes.want([{ id: 7, name: "I", columns: [column] }], { columns: [column] });
    const isUnready = indexes.readyAt(1).length === 0;
    while (indexes.hasWork) Array.from(indexes.update(1));
    return isUnready;
  };
  assert.deepEqual([undefined, undefined, "1", "1", "2", "2"].map(hasWorkAfterStart), [
    true,
    false,
    true,
    false,
    true,
    false,
  ]);
});
