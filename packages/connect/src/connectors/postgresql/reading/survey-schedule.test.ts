/** What the probes of boundaries cost the database. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Queries } from "../connections/statements.ts";
import { SurveySchedule } from "./survey-schedule.ts";

/** One table with a thousand partitions, after its surveys. `scans` has the ids of each scan of the catalog from then on. */
async function openSchedule(snapshot: string | undefined) {
  const state = { snapshot, version: "first", scans: [] as string[] };
  const rowsOf = (text: string, ids: string): object[] => {
    if (text.includes("txid_current_snapshot")) return state.snapshot ? [{ snapshot: state.snapshot }] : [];
    if (!text.includes("pg_attribute")) return [];
    state.scans.push(ids);
    return [{ version: state.version }];
  };
  const database: Queries = { query: async (text, parameters) => rowsOf(text, String(parameters)) as never[] };
  const schedule = new SurveySchedule(database);
  const relationIds = Array.from({ length: 1001 }, (_, at) => at + 1);
  for (const _ of [1, 2]) (await schedule.begin())({ relationIds, tableIds: [1], version: "" });
  state.scans.length = 0;
  return { state, schedule };
}

test("probes scan the catalog once after a commit, and not the columns of partitions", async () => {
  const { state, schedule } = await openSchedule("5:5:");
  for (let probes = 0; probes < 20; probes++) assert.equal(await schedule.probe(), 2);
  assert.deepEqual(state.scans, []);
  Object.assign(state, { snapshot: "6:6:", version: "altered" });
  for (let probes = 0; probes < 20; probes++) assert.equal(await schedule.probe(), 3);
  assert.deepEqual(state.scans, ["1"]);
});

test("on a standby, each probe scans the catalog", async () => {
  const { state, schedule } = await openSchedule(undefined);
  assert.equal(await schedule.probe(), 2);
  state.version = "altered";
  assert.equal(await schedule.probe(), 3);
});
