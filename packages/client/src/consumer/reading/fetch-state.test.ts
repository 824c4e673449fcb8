/** The transitions of a partition's fetch state. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ConsumedPartitionState } from "./partition-state.ts";

const create = () => new ConsumedPartitionState({ topic: "orders", partition: 0 });

test("a seek during onAssigned starts no fetch before the callback has ended", () => {
  const partition = create();
  partition.transition("callback started");
  assert(!partition.needsPosition);
  partition.seek(7);
  assert(!partition.isFetchable);
  partition.transition("wait ended");
  assert.equal(partition.fetchState, "fetching");
});

test("a reset that clears the position ends in initializing", () => {
  const partition = create();
  partition.seek(7);
  partition.transition("reset started");
  partition.clearPosition();
  assert(!partition.needsPosition);
  partition.transition("wait ended");
  assert(partition.needsPosition);
});

test("a refusal counts only for the position that was refused", () => {
  const partition = create();
  partition.seek(7);
  partition.transition("position refused");
  assert.equal(partition.fetchState, "await validation");
  partition.seek(3);
  assert.equal(partition.fetchState, "fetching");
});

test("a partition that is revoked during onAssigned is never fetched", () => {
  const partition = create();
  partition.transition("callback started");
  partition.transition("revoked");
  partition.transition("wait ended");
  partition.seek(7);
  assert.equal(partition.fetchState, "pending revocation");
  partition.transition("unassigned");
  partition.transition("revoked");
  assert.equal(partition.fetchState, "unassigned");
});
