/** A map of each step's rows is the reference. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../values/sql-value.ts";
import { ResultStore } from "./result-store.ts";
import { openSection, sharedStoreDefinition } from "./shared-store.ts";

function opener(): (step: number, isInStep: boolean) => ResultStore {
  const shared = { rows: new InMemoryStoreRows(sharedStoreDefinition.groupBytes), writeChange: () => {} };
  return (step, isInStep) => new ResultStore(openSection(shared, 16), openSection(shared, 1), step, isInStep);
}

const sorted = (rows: ReadonlyMap<string, Row>): Row[] => [...rows.keys()].sort().map((key) => rows.get(key) as Row);

for (const seed of [1, 2, 3])
  test(`snapshots keep their step while later ones are written, stored, published and cleared (seed ${seed})`, () => {
    const { random } = createSimulation({ seed }).world("rows");
    const open = opener();
    const someKey = (): string => `k${random.integer(2000)}`;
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
      for (const key of Array.from({ length: 10 }, someKey)) assert.deepEqual(snapshot.get(key), expected.get(key));
      const [batches, found] = [snapshot.scan(), [] as Row[]];
      scans.push(() => {
        const { value } = batches.next();
        if (value !== undefined) return found.push(...value) >= 0;
        assert.equal(found.join(), sorted(expected).join());
        snapshot.close();
        finished++;
        return false;
      });
    }
    function restart(isInStep: boolean): void {
      store.close(new Error("closed"));
      assert.equal(bytes, 0);
      [store, scans] = [open(states.length - 1, isInStep), []];
    }
    for (let step = 1; step <= 15; step++) {
      for (let commits = random.integer(3) > 0 ? 1 : 3; commits > 0; commits--) {
        for (const key of Array.from({ length: step === 1 ? 2000 : 150 }, someKey)) {
          if (random.integer(3) === 0) rows.delete(key);
          else rows.set(key, [key, step, commits]);
          store.put(key, rows.get(key));
        }
        read();
        store.save();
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
      store.published();
      states.push(new Map(rows));
      if (random.integer(10) === 0) restart(false);
      while (store.needsClearing) {
        read();
        Array.from(store.clearUndoLog(200));
      }
    }
    assert(finished > 0);
  });

test("a snapshot that needs too much memory fails, and the view continues", () => {
  const store = opener()(1, false);
  const snapshot = store.snapshot(1, { add: (bytes) => assert(bytes < 0, "too much memory") });
  store.put("a", [1]);
  store.save();
  store.published();
  assert.throws(() => snapshot?.get("a"), /too much memory/);
  assert.deepEqual(store.snapshot(2, { add: () => {} })?.get("a"), [1]);
});
