/** The released programs that do not fit into the quick tier. `programs.test.ts` checks that they are unchanged. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { runProgram } from "./run-program.ts";

describe("released programs", { concurrency: 2 }, () => {
  test("0.11: a page's joins follow their stored tables together, and have its writes after caughtUp", async () => {
    const boat = { title: "boat", comments: null };
    assert.deepEqual(await runProgram("0.11/live-joins.mjs", { pg: true }), {
      states: [[{ title: "roof", comments: ["soon"] }], [boat, { title: "roof", comments: ["soon", "done"] }], [boat]],
      status: "live",
      disagreements: [],
    });
  });

  test("0.11: useLiveQuery starts with the initial rows, and keeps the last rows while another input loads", async () => {
    assert.deepEqual(await runProgram("0.11/react.mjs", { pg: true }), {
      html: "loading roof",
      shown: ["loading roof", "live roof", "live roof,door", "loading roof,door", "live boat", "loading "],
    });
  });

  test("0.11: COPY loads and exports rows, a duplicate key loads nothing, and setval moves a serial column", async () => {
    assert.deepEqual(await runProgram("0.11/copy.mjs", { pg: true }), {
      id: 101,
      totals: 'customer,spent\n"Lee, Ann",11.50\nBo,3.00\nCy,2.00\n',
      duplicate: 1,
      loaded: "COPY 1\n",
      exported:
        "1\tLee, Ann\t10.50\t{new,gift}\n2\tBo\t3.00\t\\N\n3\tLee, Ann\t1.00\t{}\n8\tEd\t\\N\t\\N\n101\tCy\t2.00\t\\N\n",
    });
  });

  test("0.10: a driver gets PostgreSQL's types and error codes, and a view has its connection's commits", async () => {
    const placed = "2024-05-04T09:00:00.000Z";
    assert.deepEqual(await runProgram("0.10/port.mjs", { pg: true }), {
      inserted: { id: 1, customer: "anna", total: "10.50", placed, tags: ["new"], details: { gift: true } },
      codes: ["23505", "23502", "42P01", "42703"],
      best: [
        { customer: "anna", orders: "2", totalSpent: "30.50", newest: placed },
        { customer: "ben", orders: "1", totalSpent: "6.00", newest: null },
      ],
      types: ["text", "bigint", "numeric", "timestamp with time zone"],
    });
  });

  test("0.10: a live query has its user's rows, whole commits and a replaced view, and a denied one fails", async () => {
    const live = (...rows: [number, number][]) => ({
      status: "live",
      rows: rows.map(([id, cents]) => ({ id, cents })),
    });
    assert.deepEqual(await runProgram("0.10/live-queries.mjs", { pg: true }), {
      total: { orders: "2", cents: "1249" },
      states: [live([1, 250]), live([3, 40], [1, 350]), live([3, 80], [1, 700]), { status: "failed", rows: [] }],
      read: [{ id: 1, cents: 700 }],
    });
  });

  test("0.9: a view keeps its spelling and its types, and query yields a deletion as a row", async () => {
    assert.deepEqual(await runProgram("0.9/views.mjs"), {
      row: { city: "Oslo", Orders: 1, cents: "500", newest: "2024-05-04T09:00:00.000" },
      record: { city: "Oslo", Orders: 1, cents: 500, newest: 1714813200000 },
      followed: [
        { city: "Oslo", orders: 1 },
        { city: "Oslo", orders: null },
      ],
    });
  });

  test("0.9: a window with watermarks waits for the slowest topic, and a late record is copied", async () => {
    assert.deepEqual(await runProgram("0.9/watermarks.mjs"), { counts: ["Oslo 0 2"], late: 1 });
  });

  test("0.9: dead letters fail no health check, and are redriven by their error", async () => {
    assert.deepEqual(await runProgram("0.9/dead-letters.mjs"), { exitCodes: [0, 0], redriven: ["pen"] });
  });

  test("0.8: a declared topic refuses a bigint, and a group at latest reads an added partition", async () => {
    assert.deepEqual(await runProgram("0.8/topics.mjs"), { refusal: "refused", added: { item: "new" } });
  });

  test("0.8: commands write a key, print the newest records and add jobs", async () => {
    const expected = { exitCodes: [0, 0, 1], newest: "anna\tb\nanna\tc\n", pending: 2 };
    assert.deepEqual(await runProgram("0.8/commands.mjs"), expected);
  });

  test("0.7: tables have their own writes, and waiting for a group that is behind exits with 1", async () => {
    const expected = { prices: [["book", 900]], sold: 5, billed: [2, 3], exitCodes: [0, 1] };
    assert.deepEqual(await runProgram("0.7/tables.mjs"), expected);
  });

  test("0.7: a decider repeats responses, reports why it refuses, and replays its events for a new version", async () => {
    const ofFirstVersion = [[500], [500], "unexpected", "NOT_COVERED balance 500"];
    assert.deepEqual(await runProgram("0.7/deciders.mjs"), [...ofFirstVersion, [500], "NOT_COVERED balance 490"]);
  });

  test("0.7: dead jobs have their causes, and are retried, discarded and deleted", async () => {
    assert.deepEqual(await runProgram("0.7/dead-jobs.mjs"), {
      hasCauses: true,
      changed: [1, 1],
      sent: ["anna"],
      left: ["carl"],
      counts: { pending: 0, delayed: 0, dead: 0 },
    });
  });

  test("0.7: commands use SAMSA_BOOTSTRAP_SERVER, a dry run changes nothing, and changes are audited", async () => {
    assert.deepEqual(await runProgram("0.7/commands.mjs", { properties: { "samsa.audit.topic": "_audit" } }), {
      exitCodes: [0, 0, 0, 0, 1],
      audited: ["CreateTopics User:ANONYMOUS SUCCESS", "DeleteTopics User:ANONYMOUS SUCCESS"],
    });
  });
});
