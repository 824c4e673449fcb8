/** A batch is checked against the queued batches as if they were written, however many there are. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { buildTestBatch } from "../test-log.ts";
import type { ProducerStateUpdate } from "./producer-entry.ts";
import { ProducerState } from "./producer-state.ts";

test("a producer state with queued batches decides like one that has committed them", async () => {
  const anyBatch = fc.record({
    producerId: fc.nat(2),
    raisesEpoch: fc.nat(15).map((number) => number === 0),
    sequenceShift: fc.constantFrom(0, 0, 0, 0, 0, 0, -1, -5, -6, 1),
    commits: fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 2, 100),
  });
  let longest = 0;
  await fc.assert(
    fc.property(fc.array(anyBatch, { maxLength: 80, size: "max" }), (batches) => {
      const [state, model] = [new ProducerState(), new ProducerState()];
      const queued: ProducerStateUpdate[] = [];
      for (const [offset, { producerId, raisesEpoch, sequenceShift, commits }] of batches.entries()) {
        const known = model.committed.get(producerId);
        const producerEpoch = (known?.epoch ?? 0) + (raisesEpoch ? 1 : 0);
        const baseSequence = raisesEpoch ? 0 : Math.max(0, (known?.lastSequence ?? -1) + 1 + sequenceShift);
        const batch = buildTestBatch({ values: ["v"], producerId, producerEpoch, baseSequence });
        const decision = state.check(batch, 0, offset, { origin: "client" });
        assert.deepStrictEqual(decision, model.check(batch, 0, offset, { origin: "client" }));
        if (decision.kind === "accepted" && decision.change !== undefined) {
          state.queue(decision.change);
          model.commit(decision.change);
          longest = Math.max(longest, queued.push(decision.change));
        }
        assert.strictEqual(state.has(producerId), model.has(producerId));
        for (const change of queued.splice(0, commits)) state.commitQueued(change);
      }
    }),
  );
  assert(longest > 20, "the queue was too long to be searched");
});
