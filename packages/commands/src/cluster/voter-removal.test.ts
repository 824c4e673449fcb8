/** The check that a quorum survives the removal of a voter. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Admin } from "@samsa/client";
import { checkVoterRemoval } from "./voter-removal.ts";

test("removing a quorum voter is refused if another voter has just stopped fetching from the leader", async (context) => {
  let nowMs = 0;
  context.mock.method(performance, "now", () => nowMs);
  const quorum = async () => {
    nowMs += 3000;
    return { leaderId: 1, voters: [1, 2, 3].map((id) => ({ id, lastFetchTimestamp: id === 3 ? 3000 : nowMs })) };
  };
  const admin = { cluster: { quorum } } as unknown as Admin;
  await assert.rejects(
    checkVoterRemoval(admin, 2),
    /the voters 1, 3 would have no running majority \(not fetching: 3\)/,
  );
  await checkVoterRemoval(admin, 3);
});
