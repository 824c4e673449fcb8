/** Describes connectors, queries, groups, tables and queues in the same way: a node with the topics that it reads and writes. */
import { delayedTopicOf } from "@samsa/client/internals";
import type { ConnectorSummary, TableSummary } from "../context.ts";
import type { PersistentQuerySummary, SqlStoredTable } from "../sql-server.ts";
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
  readonly connectors: readonly ConnectorSummary[];
  readonly queries: readonly PersistentQuerySummary[];
  readonly storedTables: readonly SqlStoredTable[];
  readonly tables: readonly TableSummary[];
  readonly groups: readonly GroupWithTopics[];
  readonly queues: ReadonlySet<string>;
  /** The groups that have internal topics of streams. */
  readonly applicationIds: ReadonlySet<string>;
}

const unknown: GroupTopicProgress = { position: null, lag: null };
/** It runs stored tables and their views, which have their own nodes. */
const groupOfSet = /^_samsa-sql-.*query_TABLES_/;
/** Reasons may be stack traces. The node's own page has all of it. */
const reasonLengthMax = 500;

function nodeOf(kind: DataFlowNodeKind, name: string, problem: DataFlowNodeProblem | null): DataFlowNode {
  return { id: flowNodeId(kind, name), kind, name, problem };
}

function problemOf(severity: DataFlowNodeProblem["severity"], label: string, reason: string): DataFlowNodeProblem {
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
    ...[...queues].flatMap((queue) => [workersOf(queue)?.groupId, delayedTopicOf(queue)]),
  ]);
  return [
    ...connectors.map((connector): DataFlowProcessor => {
      const { name, type, topics: own, deadLetterTopic, groupId, progress } = connector;
      const node = { ...nodeOf("connector", name, connectorProblem(connector)), plugin: connector.plugin };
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
      const query = versions[0] as PersistentQuerySummary;
      const problem = versions.map(queryProblem).find((each) => each !== null) ?? null;
      const lag = groupsById.get(query.groupId)?.topics.size ? null : query.lag;
      return {
        ...nodeOf(query.view === undefined ? "query" : "view", query.view ?? query.id, problem),
        inputs: inputsOf(query.groupId, query.inputTopics, lag),
        outputs: query.outputTopics,
        completeMs: query.completeMs,
      };
    }),
    ...storedTables.map(({ name, topic }) => ({
      ...nodeOf("stored", name, null),
      inputs: new Map([[topic, unknown]]),
      outputs: [],
    })),
    ...tables.map((table) => ({
      ...nodeOf("table", table.topic, tableProblem(table)),
      name: table.name,
      inputs: new Map([[table.topic, { position: null, lag: table.lag }]]),
      outputs: [],
    })),
    ...Array.from(queues, (name) => ({
      ...nodeOf("queue", name, queueProblem(workersOf(name))),
      inputs: new Map(),
      outputs: [],
    })),
    ...groups
      .filter(({ groupId }) => !owned.has(groupId) && !groupOfSet.test(groupId))
      .map((group) => {
        const isApplication = group.isStreamsGroup || applicationIds.has(group.groupId);
        const node = nodeOf(isApplication ? "application" : "group", group.groupId, groupProblem(group));
        return { ...node, inputs: group.topics, outputs: [] };
      }),
  ];
}

function connectorProblem({ state, reasons, isStalled }: ConnectorSummary): DataFlowNodeProblem | null {
  const [reason = ""] = reasons;
  if (state === "FAILED") return problemOf("failure", "Failed", reason);
  if (state === "RESTARTING") return problemOf("failure", "Retrying", reason);
  if (state === "STOPPED") return problemOf("warning", "Stopped", "It copies nothing until it is resumed.");
  if (state === "PAUSED") return problemOf("warning", "Paused", "It copies nothing until it is resumed.");
  if (state === "UNASSIGNED") return problemOf("warning", "Starting", "No worker runs it yet.");
  return isStalled ? problemOf("warning", "Behind", "Records have been waiting for its target system.") : null;
}

function queryProblem({ state, failure, rowErrors: [newest] }: PersistentQuerySummary): DataFlowNodeProblem | null {
  if (state === "ERROR") return problemOf("failure", "Failed", failure ?? "");
  if (state === "PAUSED") return problemOf("warning", "Paused", "It processes nothing until it is resumed.");
  return newest === undefined ? null : problemOf("warning", "Row errors", newest.message);
}

function tableProblem({ problem, warnings: [warning] = [] }: TableSummary): DataFlowNodeProblem | null {
  if (problem !== null) return problemOf("failure", "Problem", problem);
  return warning === undefined ? null : problemOf("warning", "Warning", warning);
}

function isUnread({ hasMembers, topics }: GroupWithTopics): boolean {
  return !hasMembers && [...topics.values()].some(({ lag }) => (lag ?? 0) > 0);
}

function queueProblem(workers: GroupWithTopics | undefined): DataFlowNodeProblem | null {
  if (workers === undefined || !isUnread(workers)) return null;
  return problemOf("warning", "No workers", "Jobs are waiting, and no worker runs them.");
}

function groupProblem(group: GroupWithTopics): DataFlowNodeProblem | null {
  return isUnread(group)
    ? problemOf("warning", "No members", "Records are waiting, and no consumer reads them.")
    : null;
}
