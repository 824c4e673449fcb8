/** The released programs that need packages which only the interop suites install. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { paths } from "../../tests/interop/src/install.ts";
import { runProgram } from "./run-program.ts";

test("0.11: live queries follow the joins of Kysely and Drizzle, with their names and parameters", async () => {
  const rows = [
    { title: "roof", teamName: "house" },
    { title: "boat", teamName: "it's" },
  ];
  const toSql = rows.map(({ title, teamName }) => ({ title, name: teamName }));
  assert.deepEqual(
    await runProgram("0.11/builders.mjs", { pg: true, variables: { NODE_DRIVERS: paths.nodeDrivers } }),
    {
      read: rows.slice(0, 1),
      followed: { kysely: rows, compiled: rows, drizzle: rows, toSql },
    },
  );
});
