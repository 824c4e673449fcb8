/**
 * Reads the data flow from the brokers and the servers beside them.
 *
 * Invariant: the graph only names topics that the brokers list for the user, whatever the servers return.
 */

import { Deadline } from "@samsa/client/internals";
import { fetchApplications } from "@samsa/streams/admin";
import { listLiveTopics } from "../cluster/down-brokers.ts";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf, httpStatusForError } from "../failure.ts";
import { cacheRecentResult } from "../platform/shared-reading.ts";
import { readConnectors } from "../status/connector-status.ts";
import { readQueues } from "../status/queue-status.ts";
import { readQueries, readStoredTables } from "../status/sql-status.ts";
import { statusOf } from "../status/status.ts";
import { readTables } from "../status/table-status.ts";
import { isInternalTopic } from "../topics/internal-topics.ts";
import { findTopicOwners } from "../topics/topic-owners.ts";
import { type DataFlowTopic, type ListedTopic, ledPartitions, readDataFlowEdges } from "./flow-edges.ts";
import { type DataFlowGraph, type DataFlowNode, type DataFlowNodeProblem, flowNodeId } from "./flow-graph.ts";
import { buildDataFlowProcessors, queryNodeId } from "./processors.ts";
import { readApplicationOutputs, readGroups } from "./read-groups.ts";

export interface ClusterDataFlow extends DataFlowGraph {
  /** Why parts may be missing. */
  readonly missing: readonly string[];
  /** The id of the node that shows a topic, by topic. */
  readonly topicNodeIds: ReadonlyMap<string, string>;
  /** The id of the node that shows a query, by the query's id. */
  readonly queryNodeIds: ReadonlyMap<string, string>;
}

const describeTimeoutMs = 5000;
const needsTopic: ReadonlySet<DataFlowNode["kind"]> = new Set(["group", "application", "stored", "table"]);

export const readClusterDataFlow = cacheRecentResult(async (context): Promise<ClusterDataFlow> => {
  const missing = new Set<string>();
  const { topics, processors, queries } = await readProcessors(context, (reason) => missing.add(reason));
  const edges = await readDataFlowEdges(context, topics, processors);
  const connected = new Set(edges.flatMap(({ from, to }) => [from, to]));
  const topicsOfNodes = Map.groupBy(topics, ({ nodeId }) => nodeId);
  // Groups and tables that only read internal or hidden topics are left out.
  const shown = processors.filter(({ id, kind }) => connected.has(id) || !needsTopic.has(kind));
  return {
    nodes: [
      ...topics.filter(({ name, nodeId }) => nodeId === flowNodeId("topic", name)).map(topicNode),
      ...shown.map(({ id, kind, name, problem, plugin, completeMs }) => ({
        id,
        kind,
        name,
        problem: offlineProblem(topicsOfNodes.get(id) ?? []) ?? problem,
        ...(plugin && { plugin }),
        ...(completeMs !== undefined && { completeAgoMs: Math.max(0, context.clock.nowMs() - completeMs) }),
      })),
    ],
    edges,
    missing: [...missing],
    topicNodeIds: new Map(topics.map(({ name, nodeId }) => [name, nodeId])),
    queryNodeIds: new Map(queries.map((query) => [query.id, queryNodeId(query)])),
  };
});

async function readProcessors(context: ConsoleContext, notify: (reason: string) => void) {
  const { admin, connect, sql } = context;
  const optional = async <Item>(what: string, request: Promise<readonly Item[] | null> | undefined) =>
    (await request?.catch((error: unknown) => {
      // What users may not see is not missing for them.
      if (httpStatusForError(error) !== 403) notify(`The ${what} are missing: ${errorMessageOf(error)}`);
    })) ?? [];
  const [all, groups, connectors, queries, storedTables, tables, listedQueues] = await Promise.all([
    listLiveTopics(context),
    optional(
      "groups",
      readGroups(context, (reason) => notify(`Some groups are missing: ${reason}`)),
    ),
    optional("connectors", connect && readConnectors(context, connect)),
    optional("queries", sql && readQueries(context, sql)),
    optional("stored tables", sql && readStoredTables(context, sql)),
    optional("tables", readTables(context)),
    optional("queues", readQueues(context)),
  ]);
  const owners = findTopicOwners(all, new Set(groups.map(({ groupId }) => groupId)));
  const namesOf = (kind: string) =>
    new Set([...owners.values()].flatMap((each) => (each.kind === kind ? each.name : [])));
  const queues = namesOf("queue");
  const workloads = {
    groups,
    connectors,
    queries,
    storedTables,
    tables,
    queues: Array.from(
      queues,
      (name) => listedQueues.find((each) => each.name === name) ?? { name, status: statusOf("warning", "Unknown") },
    ),
    applicationIds: namesOf("application"),
  };
  const processors = buildDataFlowProcessors(workloads);
  const viewIds = new Map(
    processors.flatMap(({ id, kind, outputs }) =>
      kind === "view" ? outputs.map((topic) => [topic, id] as const) : [],
    ),
  );
  const topics = all.flatMap((topic): DataFlowTopic | [] => {
    const { name } = topic;
    const owner = owners.get(name);
    if (isInternalTopic(topic) || owner?.kind === "application") return [];
    const queue = queues.has(name) ? name : owner?.name;
    const nodeId = queue === undefined ? flowNodeId("topic", name) : flowNodeId("queue", queue);
    return { ...topic, nodeId: viewIds.get(name) ?? nodeId };
  });
  const applications = processors.filter(({ kind }) => kind === "application").map(({ name }) => name);
  const written = await readApplicationOutputs(admin, new Set(applications), ledPartitions(topics));
  const streamsGroups = groups.flatMap(({ groupId, isStreamsGroup }) => (isStreamsGroup ? groupId : []));
  const deadline = new Deadline(context.clock, describeTimeoutMs);
  const described = await optional(
    "outputs of applications",
    fetchApplications(context.kafka, deadline, streamsGroups),
  );
  const descriptions = new Map(described.map(({ applicationId, description }) => [applicationId, description]));
  const ownTopics = Map.groupBy(all, ({ name }) => {
    const owner = owners.get(name);
    return owner?.kind === "application" ? owner.name : undefined;
  });
  return {
    topics,
    queries,
    processors: processors.map((each) => {
      if (each.kind !== "application") return each;
      const { outputs = [], globalTopics = [] } = descriptions.get(each.name) ?? {};
      return {
        ...each,
        problem: offlineProblem(ownTopics.get(each.name) ?? []) ?? each.problem,
        inputs: new Map([
          ...globalTopics.map((topic) => [topic, { position: null, lag: null }] as const),
          ...each.inputs,
        ]),
        outputs: [...new Set([...outputs.map(({ topic }) => topic), ...(written.get(each.name) ?? [])])],
      };
    }),
  };
}

function topicNode(topic: DataFlowTopic): DataFlowNode {
  return { id: topic.nodeId, kind: "topic", name: topic.name, problem: offlineProblem([topic]) };
}

function offlineProblem(topics: readonly ListedTopic[]): DataFlowNodeProblem | null {
  const partitions = topics.flatMap((topic) => topic.partitions);
  const offline = partitions.filter(({ leader }) => leader < 0).length;
  const reason = `Partitions without a leader: ${offline} of ${partitions.length}.`;
  return offline === 0 ? null : { severity: "failure", label: "Offline", reason };
}
