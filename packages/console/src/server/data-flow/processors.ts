/** Describes connectors, queries, groups, tables and queues in the same way: a node with the topics that it reads and writes. */
import { delayedTopicOf, schedulerTopicOf } from "@samsa/client/internals";
import type { PersistentQuerySummary } from "../sql-server.ts";
import type { ConnectorWithStatus } from "../status/connector-status.ts";
import type { QueueWithStatus } from "../status/queue-status.ts";
import type { QueryWithStatus, StoredTableWithStatus } from "../status/sql-status.ts";
import { type Status, statusOf, worstStatus } from "../status/status.ts";
import type { TableWithStatus } from "../status/table-status.ts";
import { type DataFlowNode, type DataFlowNodeKind, type DataFlowNodeProblem, flowNodeId } from "./flow-graph.ts";
import type { GroupTopicProgress, GroupWithTopics } from "./read-groups.ts";

export interface DataFlowProcessor extends DataFlowNode {
  readonly inputs: ReadonlyMap<string, GroupTopicProgress>;
  readonly outputs: readonly string[];
  readonly completeMs?: number | undefined;
  /** The lag of a source connector behind its system, in records. */
  readonly outputLag?: number | null | undefined;
}

export interface ClusterWorkloads {
  readonly connectors: readonly ConnectorWithStatus[];
  readonly queries: readonly QueryWithStatus[];
  readonly storedTables: readonly StoredTableWithStatus[];
  readonly tables: readonly TableWithStatus[];
  readonly groups: readonly GroupWithTopics[];
  readonly queues: readonly Pick<QueueWithStatus, "name" | "status">[];
  /** The groups that have internal topics of streams. */
  readonly applicationIds: ReadonlySet<string>;
}

const unknown: GroupTopicProgress = { position: null, lag: null };
/** It runs stored tables and their views, which have their own nodes. */
const groupOfSet = /^_samsa-sql-.*query_TABLES_/;
/** Reasons may be stack traces. The node's own page has all of it. */
const reasonLengthMax = 500;

function nodeOf(kind: DataFlowNodeKind, name: string, status: Status): DataFlowNode {
  return { id: flowNodeId(kind, name), kind, name, problem: problemOf(status) };
}

function problemOf({ severity, label, reasons: [reason = ""] }: Status): DataFlowNodeProblem | null {
  if (severity !== "failure" && severity !== "warning") return null;
  const [line = ""] = reason.split("\n");
  return { severity, label, reason: line.length > reasonLengthMax ? `${line.slice(0, reasonLengthMax)}…` : line };
}

/** A view has one node, with its queries and its topic. */
export function queryNodeId({ id, view }: PersistentQuerySummary): string {
  return view === undefined ? flowNodeId("query", id) : flowNodeId("view", view);
}

/** The groups of a connector, a query or a queue are not nodes of their own. */
export function buildDataFlowProcessors({
  connectors,
  queries,
  storedTables,
  tables,
  groups,
  queues,
  applicationIds,
}: ClusterWorkloads): DataFlowProcessor[] {
  const groupsById = new Map(groups.map((group) => [group.groupId, group]));
  const inputsOf = (groupId: string | null, names: readonly string[], lag: number | null | undefined) => {
    const read = groupId === null ? undefined : groupsById.get(groupId)?.topics;
    // The server's own number has no transaction markers, but it is the sum of all topics.
    const own = names.length === 1 && lag != null ? { lag } : {};
    return new Map(names.map((topic) => [topic, { ...(read?.get(topic) ?? unknown), ...own }]));
  };
  // A consumer group with the name of a queue runs none of its jobs.
  const workersOf = (queue: string) => (groupsById.get(queue)?.isShared ? groupsById.get(queue) : undefined);
  const owned = new Set([
    ...[...connectors, ...queries].map(({ groupId }) => groupId),
    ...queues.flatMap(({ name }) => [workersOf(name)?.groupId, delayedTopicOf(name), schedulerTopicOf(name)]),
  ]);
  const writers = new Map<string, { readonly completeMs?: number | undefined }>([
    ...connectors.flatMap((each) => (each.type === "sink" ? [] : each.topics.map((topic) => [topic, each] as const))),
    ...queries.flatMap((each) => each.outputTopics.map((topic) => [topic, each] as const)),
  ]);
  return [
    ...connectors.map((connector): DataFlowProcessor => {
      const { name, type, topics: own, deadLetterTopic, groupId, progress } = connector;
      const node = { ...nodeOf("connector", name, connector.status), plugin: connector.plugin };
      if (type !== "sink") return { ...node, inputs: new Map(), outputs: own, outputLag: progress?.behindRecords };
      const outputs = deadLetterTopic === null ? [] : [deadLetterTopic];
      return {
        ...node,
        inputs: inputsOf(groupId, own, progress?.behindRecords),
        outputs,
        completeMs: connector.completeMs,
      };
    }),
    // While a view is replaced, it has a second query.
    ...Array.from(Map.groupBy(queries, queryNodeId), ([, versions]) => {
      const query = versions[0] as QueryWithStatus;
      const status = worstStatus(query.status, ...versions.map((each) => each.status));
      const lag = groupsById.get(query.groupId)?.topics.size ? null : query.lag;
      return {
        ...nodeOf(query.view === undefined ? "query" : "view", query.view ?? query.id, status),
        inputs: inputsOf(query.groupId, query.inputTopics, lag),
        outputs: query.outputTopics,
        completeMs: query.completeMs,
      };
    }),
    ...storedTables.map(({ name, topic, status, completeMs }) => ({
      ...nodeOf("stored", name, status),
      completeMs,
      inputs: new Map([[topic, unknown]]),
      outputs: [],
    })),
    ...tables.map((table) => ({
      ...nodeOf("table", table.topic, table.status),
      // A table that has its whole topic is as complete as the writer of that topic.
      completeMs: table.lag === 0 ? writers.get(table.topic)?.completeMs : undefined,
      name: table.name,
      inputs: new Map([[table.topic, { position: null, lag: table.lag }]]),
      outputs: [],
    })),
    ...queues.map(({ name, status }) => ({
      ...nodeOf("queue", name, status),
      inputs: new Map(),
      outputs: [],
    })),
    ...groups
      .filter(({ groupId }) => !owned.has(groupId) && !groupOfSet.test(groupId))
      .map((group) => {
        const isApplication = group.isStreamsGroup || applicationIds.has(group.groupId);
        const node = nodeOf(isApplication ? "application" : "group", group.groupId, groupStatus(group));
        return { ...node, inputs: group.topics, outputs: [] };
      }),
  ];
}

function groupStatus({ hasMembers, topics }: GroupWithTopics): Status {
  return !hasMembers && [...topics.values()].some(({ lag }) => (lag ?? 0) > 0)
    ? statusOf("warning", "No members", "Records are waiting, and no consumer reads them.")
    : statusOf("ok", "Reading");
}
