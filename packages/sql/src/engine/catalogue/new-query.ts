/**
 * Creates a persistent query from its plan, and lists the sources that a plan reads. A materialized view's plan has a
 * `relation`. A plan in ksqlDB's language has a tree of nodes instead.
 */

import type { PlanNode } from "../../language/planning/plan-nodes.ts";
import { autoOffsetResetSetting } from "../../language/settings/settings.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { type Catalogue, withMapEntry } from "./catalogue.ts";
import type { StatementOutcome } from "./catalogue-statement.ts";
import type { PersistentQuery, StartOffsets } from "./persistent-query.ts";

export function createPersistentQuery({
  starts,
  offsetReset,
  ...query
}: Omit<
  PersistentQuery,
  "reads" | "isPaused" | "starts" | "offsetReset" | "waitsForInputs" | "stopsAtSchemaChanges"
> & {
  readonly starts?: StartOffsets | undefined;
  readonly offsetReset?: PersistentQuery["offsetReset"] | undefined;
}): PersistentQuery {
  const { waitsForInputs, stopsAtSchemaChanges } = versionOf(query);
  return {
    ...query,
    waitsForInputs,
    stopsAtSchemaChanges,
    ...(starts === undefined ? {} : { starts }),
    offsetReset: offsetReset ?? autoOffsetResetSetting(query.properties),
    reads: sourcesReadByPlan(query.plan).map(({ name }) => name),
    isPaused: false,
  };
}

/** The outcome of a statement that has created or replaced this query. */
export function withNewQuery(catalogue: Catalogue, query: PersistentQuery): StatementOutcome {
  const queries = withMapEntry(catalogue.queries, query.id, query);
  return { catalogue: { ...catalogue, queries }, message: `Created query with ID ${query.id}`, queryId: query.id };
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
