/** Requests to a server that has timed out. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { SilentOwner } from "./silent-owner.ts";

test("after a timeout, requests to that endpoint fail until a probe gets a response or five seconds pass", async () => {
  let [nowMs, responds] = [0, false];
  const owner = new SilentOwner({ monotonicMs: () => nowMs });
  async function* send(): AsyncGenerator<string> {
    if (!responds) throw Object.assign(new Error("silent"), { code: "ETIMEDOUT" });
    yield "row";
  }
  const request = async (endpoint: string, isResponding: boolean): Promise<string> => {
    responds = isResponding;
    const outcome = await owner
      .request(endpoint, send, new AbortController().signal)
      .next()
      .then(({ value }) => value, String);
    await setImmediate();
    return String(outcome);
  };
  assert.equal(await request("a", false), "Error: silent");
  assert.deepEqual([await request("a", true), await request("a", true)], ["Error: silent", "row"]);
  await request("a", false);
  assert.equal(await request("b", true), "row");
  await request("a", false);
  nowMs += 5001;
  assert.equal(await request("a", true), "row");
});
