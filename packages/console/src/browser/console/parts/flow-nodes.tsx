/** Names, links and marks of the nodes in the data flow. */
import type { DataFlowNode, DataFlowNodeKind } from "../../../server/data-flow/flow-graph.ts";
import { nameToPathSegment } from "./name-path.ts";

export const flowNodeKinds: Readonly<Record<DataFlowNodeKind, { readonly title: string; readonly path: string }>> = {
  connector: { title: "Connector", path: "/connectors" },
  topic: { title: "Topic", path: "/topics" },
  query: { title: "Query", path: "/queries" },
  view: { title: "View", path: "/views" },
  stored: { title: "Stored table", path: "/views" },
  application: { title: "Application", path: "/applications" },
  group: { title: "Group", path: "/groups" },
  queue: { title: "Queue", path: "/queues" },
  table: { title: "Table", path: "/tables" },
};

const systemsOfConnectors: readonly (readonly [RegExp, string])[] = [
  [/^postgresql(?:-sink)?$|PostgresConnector$|JdbcSink/, "PostgreSQL"],
  [/^mysql$|MySqlConnector$/, "MySQL"],
  [/^mariadb$|MariaDbConnector$/, "MariaDB"],
  [/^mongodb(?:-sink)?$|MongoDbConnector$/, "MongoDB"],
  [/^redis$/, "Redis"],
  [/^opensearch$/, "OpenSearch"],
  [/ElasticsearchSink/, "Elasticsearch"],
  [/^s3$|S3SinkConnector$/, "S3"],
];

/** A connector has the name of its system, if that is known. */
export function flowNodeTitle({ kind, plugin = "" }: DataFlowNode): string {
  return systemsOfConnectors.find(([pattern]) => pattern.test(plugin))?.[1] ?? flowNodeKinds[kind].title;
}

/** A table's page has the name of its topic, like its id. */
export function flowNodePath({ id, kind }: DataFlowNode): string {
  const name = id.slice(kind.length + 1);
  return `${flowNodeKinds[kind].path}/${kind === "topic" ? encodeURIComponent(name) : nameToPathSegment(name)}`;
}

export function ProblemBadge({ node: { problem } }: { readonly node: DataFlowNode }) {
  if (problem === null) return null;
  return <span className={problem.severity === "failure" ? "mark bad" : "mark warn"}>{problem.label}</span>;
}
