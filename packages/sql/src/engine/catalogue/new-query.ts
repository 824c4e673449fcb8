/**
 * Creates a persistent query from its plan, and lists the sources that a plan reads. A materialized view's plan has a
 * `relation`. A plan in ksqlDB's language has a tree of nodes instead.
 */

import type { PlanNode } from "../../language/planning/plan-nodes.ts";
import { autoOffsetResetSetting } from "../../language/settings/settings.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { withQuery } from "./catalogue.ts";
import type { StatementOutcome, StatementScope } from "./catalogue-statement.ts";
import type { PersistentQuery } from "./persistent-query.ts";

type NewQuery = Omit<
  PersistentQuery,
  "reads" | "isPaused" | "offsetReset" | "waitsForInputs" | "stopsAtSchemaChanges"
> & {
  readonly offsetReset?: PersistentQuery["offsetReset"] | undefined;
};

export function createPersistentQuery({ offsetReset, ...query }: NewQuery): PersistentQuery {
  const { waitsForInputs, stopsAtSchemaChanges } = versionOf(query);
  return {
    ...query,
    waitsForInputs,
    stopsAtSchemaChanges,
    offsetReset: offsetReset ?? autoOffsetResetSetting(query.properties),
    reads: sourcesReadByPlan(query.plan).map(({ name }) => name),
    isPaused: false,
  };
}

/** The outcome of a statement that creates or replaces a query. What `given` leaves out is taken from the statement. */
export function withNewQuery(
  { catalogue, context, properties, topicIds }: StatementScope,
  given: Omit<NewQuery, "properties" | "version"> & Partial<NewQuery>,
): StatementOutcome {
  const query = createPersistentQuery({ properties, topicIds, version: context.version, ...given });
  return { catalogue: withQuery(catalogue, query), message: `Created query with ID ${query.id}`, queryId: query.id };
}

/** All sources that the nodes read, in the order of the statement. */
export function sourcesReadByNode(node: PlanNode): DataSource[] {
  if (node.type === "read") return [node.source];
  if (node.type === "join") return [...sourcesReadByNode(node.left.node), ...sourcesReadByNode(node.right.node)];
  return sourcesReadByNode(node.from);
}

export function sourcesReadByPlan(plan: PersistentQuery["plan"]): readonly DataSource[] {
  return "relation" in plan ? plan.sources : sourcesReadByNode(plan.node);
}
