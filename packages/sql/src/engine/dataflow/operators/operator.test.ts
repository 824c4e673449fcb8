/** Checks the rule that lets the rows of a SELECT die young. `forEachIncrementally` gives its reason. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isGeneratorFunction } from "node:util/types";
import { planStandardQuery } from "../../../language/postgresql/plan-query.ts";
import { syntaxOf } from "../../../language/settings/statement-version.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import type { CreateView } from "../../../language/statements/views.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import { buildQueryDataflow } from "../build-dataflow.ts";
import { allNodes, type OperatorContext } from "../nodes.ts";

test("the operators of a SELECT that runs once have no generator function of their own", () => {
  const service = openTestService();
  runStatements(
    service,
    `SET 'samsa.sql.dialect' = 'postgresql';
     CREATE STREAM s (a INT, b INT, ts TIMESTAMP) WITH (KAFKA_TOPIC = 's', PARTITIONS = 1, VALUE_FORMAT = 'JSON');`,
  );
  const context = { store: {}, openBacklog: () => undefined, openSharedBacklog: () => undefined } as OperatorContext;
  for (const query of [
    "SELECT b, count(*) FROM s GROUP BY b",
    "SELECT b, count(*) FROM SESSION(s PARTITION BY b, ts, INTERVAL '2' SECOND) GROUP BY b, window_start",
    "SELECT s.a, n FROM s JOIN s AS other ON s.a = other.b, unnest(ARRAY[s.a, other.a]) AS n",
    "SELECT DISTINCT ON (b) b, rank() OVER (ORDER BY a) FROM s ORDER BY b, ts",
  ]) {
    const [create] = parseStatements(`CREATE MATERIALIZED VIEW v AS ${query};`, syntaxOf(service));
    const plan = planStandardQuery(create as CreateView, service.context, "pull");
    const columns = plan.fields.map(({ column }) => column);
    for (const node of allNodes(buildQueryDataflow(plan, columns)))
      if (node.type === "operator") assert(!Object.values(node.create(context)).some(isGeneratorFunction), node.text);
  }
});
