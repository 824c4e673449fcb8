/** The plan of a view, without running it. */
import { buildViewDataflow } from "../../engine/dataflow/build-dataflow.ts";
import { allNodes } from "../../engine/dataflow/nodes.ts";
import { planStandardQuery, type StandardPlan } from "../../language/postgresql/plan-query.ts";
import type { Relation } from "../../language/postgresql/relations/relation.ts";
import { isEquality } from "../../language/postgresql/relations/scalar.ts";
import { inputsOf } from "../../language/postgresql/relations/traverse.ts";
import { syntaxOf } from "../../language/settings/statement-version.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import type { CreateView } from "../../language/statements/views.ts";
import type { TestService } from "../test-service.ts";

interface ViewPlan {
  /** As EXPLAIN names them. */
  readonly nodes: readonly string[];
  readonly key: readonly string[];
  /** The joins without an equality, except those with a single row. */
  readonly keylessJoins: number;
}

export function planView(service: TestService, query: string): StandardPlan {
  const [create] = parseStatements(`CREATE MATERIALIZED VIEW v AS ${query};`, syntaxOf(service));
  return planStandardQuery(create as CreateView, service.context, "view");
}

export function planOfView(service: TestService, query: string): ViewPlan {
  const plan = planView(service, query);
  return {
    nodes: allNodes(buildViewDataflow(plan, 3).root).map(({ text }) => text),
    key: plan.fields.filter(({ isKey }) => isKey).map(({ written }) => written),
    keylessJoins: countKeylessJoins(plan.relation),
  };
}

function countKeylessJoins(node: Relation): number {
  const inputs = inputsOf(node);
  const isKeyless =
    node.type === "join" && !node.comparisons.some(isEquality) && inputs.every(({ keys }) => keys[0].length > 0);
  return inputs.reduce((sum, input) => sum + countKeylessJoins(input), Number(isKeyless));
}
