/** SHOW FUNCTIONS names what the dialect `postgresql` can call. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { queryFinalRows } from "../../testing/final-rows.ts";
import { openTestService } from "../../testing/open-test-service.ts";
import { listPostgresqlFunctions } from "./function-list.ts";
import { unaryAggregates } from "./functions/aggregates.ts";

const service = openTestService();
service.set("samsa.sql.dialect", "postgresql");
const list = listPostgresqlFunctions(service.context.functions);

test("the list has PostgreSQL's functions and the callable ones of ksqlDB, but no operators", () => {
  const names = list.names();
  for (const name of [...unaryAggregates.keys(), "DATE_TRUNC", "UNNEST", "ROW_TO_JSON", "MASK"])
    assert(names.includes(name), name);
  for (const name of ["EXPLODE", "LATEST_BY_OFFSET", "||", "LIKE"]) assert(!names.includes(name), name);
});

test("each listed aggregate and window function of PostgreSQL can be called with its listed parameters", async () => {
  const clauses: Record<string, string> = {
    aggregate: "",
    window: "OVER (ORDER BY n)",
    "ordered-set aggregate": "WITHIN GROUP (ORDER BY n)",
  };
  for (const name of list.names())
    for (const { kind, parameters, description } of list.find(name)) {
      if (!(kind in clauses) || description !== "As in PostgreSQL.") continue;
      const values = parameters.map((each) => (each.includes("any") ? "n" : `1::${/\w+/.exec(each)}`));
      const { rows } = await queryFinalRows(
        service,
        `SELECT ${name}(${values}) ${clauses[kind]} FROM (VALUES (1)) t (n) GROUP BY n`,
      );
      assert.equal(rows.length, 1, name);
    }
});
