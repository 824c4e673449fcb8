/** Tables fit into any terminal, and topologies show the paths of a query's rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatResultTable } from "./table.ts";
import { displayWidth, truncateToWidth } from "./text-width.ts";
import { drawTopology } from "./topology.ts";

test("in result tables, East Asian characters and emoji are two columns wide, and combining accents have no width", () => {
  assert.deepEqual(["Oslo", "東京", "Sa\u0303o", "🚲", "한국"].map(displayWidth), [4, 4, 3, 2, 4]);
  assert.deepEqual(
    [truncateToWidth("東京都", 5), truncateToWidth("東京都", 6), truncateToWidth("abcdef", 4)],
    ["東京…", "東京都", "abc…"],
  );
});

test("a result table fits the terminal width by truncating the widest columns first", () => {
  const rows = [
    ["1", "a long text that goes on", "東京都".repeat(9)],
    ["20", "short", "\u001b[2J\n"],
  ];
  for (const room of [30, 31, 40, 55, 100])
    for (const line of formatResultTable(["N", "TEXT", "CITY"], rows, room).split("\n"))
      assert(displayWidth(line) <= room, line);
  assert.equal(
    formatResultTable(["N", "TEXT", "CITY"], rows, 30),
    " N  TEXT          CITY\n 1  a long text…  東京都東京…\n20  short         \\u001b[2J\\n\n",
  );
});

test("the SQL prompt prints rows as lists if the terminal is too narrow for a table", () => {
  const titles = ["FIRST", "SECOND", "THIRD"];
  const rows = [["one and more", "two and more", "three and more"]];
  assert.equal(
    formatResultTable(titles, rows, 20),
    "FIRST   one and more\nSECOND  two and more\nTHIRD   three and m…\n\n",
  );
});

test("drawTopology starts a new line at each source topic, merge and branch", () => {
  const description = `Topologies:
   Sub-topology: 0
    Source: S1 (topics: [orders])
      --> Join
    Source: S2 (topics: [customers, clients])
      --> Join
    Processor: Join (stores: [left, right])
      --> Names, Filter
      <-- S1, S2
    Processor: Filter (stores: [])
      --> Out
      <-- Join
    Processor: Names (stores: [])
      --> none
      <-- Join
    Sink: Out (topic: RESULT)
      <-- Filter
`;
  assert.equal(
    drawTopology(description, 39),
    [
      "[orders] ─▶ Join",
      "[customers, clients] ─▶ Join",
      "Join (left, right) ─▶ Names",
      "Join (left, right) ─▶ Filter",
      "    ─▶ [RESULT]",
      "",
    ].join("\n"),
  );
  assert.equal(drawTopology("something else", 40), undefined);
});
