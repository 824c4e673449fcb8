/** SQL services without a server, and those whose reports cannot be read. */
import { sqlQueryPrefix, sqlStatusTopic } from "../problems/sql-status.ts";
import type { ClusterState } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";

const serviceOfNodes = "default_";
const shownQueriesMax = 5;

export function checkSqlServices({ sqlServices = [], brokers }: ClusterState): HealthFinding[] {
  const hasNodeServer = brokers.some(({ servers = [] }) => servers.some(({ name }) => name === "sql"));
  return sqlServices.flatMap(({ id, problems, stoppedQueries, hasOutdatedView }) => {
    // Other checks request those servers.
    if (hasNodeServer && id === serviceOfNodes) return [];
    const shown = stoppedQueries.slice(0, shownQueriesMax).join(", ");
    const more = stoppedQueries.length > shownQueriesMax ? " and others" : "";
    if (stoppedQueries.length > 0)
      return createFinding("sql-service-stopped", hasOutdatedView ? "warning" : "notice", {
        cause: `No server of the SQL service ${id} runs, so these queries stand still: ${shown}${more}.`,
        advice: `Start its server or program. If it is no longer needed, delete the groups that begin with ${sqlQueryPrefix(id)}.`,
      });
    if (problems !== undefined) return [];
    return createFinding("check-failed", "notice", {
      cause: `Could not check the queries of the SQL service ${id}: TOPIC_AUTHORIZATION_FAILED`,
      advice: `Check again as a user who may read the topic ${sqlStatusTopic(id)}.`,
    });
  });
}
