/** The findings of `samsa health`, the servers beside the brokers, and the moves of the balancer. */
import { checkHealth, readClusterState, type ServerWorkloads, withoutRepeatedNotices } from "@samsa/health";
import { Type } from "typebox";
import { mayDescribeCluster } from "../../access/may-describe-cluster.ts";
import { balancerMoves } from "../../cluster/balancer-moves.ts";
import type { ConsoleContext } from "../../context.ts";
import { errorMessageOf, httpStatusForError } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";
import { cacheRecentResult } from "../../platform/shared-reading.ts";
import { visibleTables } from "../../platform/visible-tables.ts";

export const readPlatformHealth = cacheRecentResult(async (context) => {
  const onlyPermittedTopics = !(await mayDescribeCluster(context.kafka));
  const [state, workloads] = await Promise.all([
    readClusterState(context.kafka, { onlyPermittedTopics }),
    readWorkloads(context),
  ]);
  const all = withoutRepeatedNotices(checkHealth(state, workloads));
  // A user's missing permission is no problem of the cluster.
  const findings = all.filter(({ code, cause }) => code !== "check-failed" || !cause.includes("AUTHORIZATION_FAILED"));
  return {
    findings,
    lacksPermissions: findings.length < all.length,
    servers: state.brokers.flatMap(({ id: node, servers = [] }) => servers.map((server) => ({ ...server, node }))),
    moves: balancerMoves(state, state.partitions),
  };
});

export const readHealth = defineApiOperation({ access: "read", input: Type.Object({}), handle: readPlatformHealth });

/** Without failed connectors, which the overview lists itself, together with those that retry. */
async function readWorkloads(context: ConsoleContext): Promise<ServerWorkloads> {
  const failedRequests: { subject: string; reason: string }[] = [];
  const noteFailure = (subject: string) => (error: unknown) => {
    if (httpStatusForError(error) !== 403) failedRequests.push({ subject, reason: errorMessageOf(error) });
    return null;
  };
  const [queries, tables] = await Promise.all([
    context.sql?.queries().catch(noteFailure("the SQL queries")),
    visibleTables(context).catch(noteFailure("the tables")),
  ]);
  const failed = (queries ?? []).filter(({ state }) => state === "ERROR");
  const failedQueries = failed.map(({ id, failure }) => ({ id, reason: failure ?? "" }));
  const sources = [context.connect, queries && context.sql, tables && context.tables];
  const listed = await Promise.all(
    sources.map((source) => source?.problems?.list().catch(noteFailure("the problems"))),
  );
  const problems = listed
    .flatMap((each) => each ?? [])
    .filter(({ code, owner }) =>
      owner.kind === "table" ? tables?.some(({ name }) => name === owner.name) : code !== "connector-retrying",
    );
  return { problems, failedQueries, tables: tables ?? [], failedRequests };
}
