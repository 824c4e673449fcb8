/**
 * Which brokers are one node. A node runs one broker for each of its cores, and they all fail together.
 *
 * The first broker has the node's id. The id of a further broker is made of the node's id and the number of its core:
 * 9000102 is core 2 of node 1. So nodes need not agree on free ids, and every client can tell the node of a broker,
 * even if that broker is down and only Apache Kafka's brokers respond.
 *
 * The console's pages use this file, so it imports nothing.
 */

const furtherBrokerIds = { first: 9_000_000, end: 10_000_000 };
const idsForEachNode = 100;

export const coresMax = 64;
/** The highest id of a node that can have several cores. */
export const nodeIdWithCoresMax = (furtherBrokerIds.end - furtherBrokerIds.first) / idsForEachNode - 1;

/** Cores count from 1. */
export function brokerIdOfCore(nodeId: number, core: number): number {
  return core === 1 ? nodeId : furtherBrokerIds.first + nodeId * idsForEachNode + core;
}

export function coreOfBroker(brokerId: number): number {
  const core = brokerId % idsForEachNode;
  const isFurther = brokerId >= furtherBrokerIds.first && brokerId < furtherBrokerIds.end;
  return isFurther && core > 1 && core <= coresMax ? core : 1;
}

export function nodeOfBroker(brokerId: number): number {
  return coreOfBroker(brokerId) === 1 ? brokerId : Math.floor((brokerId - furtherBrokerIds.first) / idsForEachNode);
}

/** The brokers of each node by the node's id, in the order of their cores. */
export function brokersByNode<Broker extends { readonly id: number }>(
  brokers: Iterable<Broker>,
): Map<number, Broker[]> {
  const nodes = Map.groupBy(brokers, ({ id }) => nodeOfBroker(id));
  for (const ofNode of nodes.values()) ofNode.sort((a, b) => a.id - b.id);
  return nodes;
}

export function countNodes(brokers: Iterable<{ readonly id: number }>): number {
  return new Set(Array.from(brokers, ({ id }) => nodeOfBroker(id))).size;
}

/** Whether an operator means this broker. The id of a node stands for all of its brokers. */
export function isBrokerNamed(brokerId: number, namedIds: readonly number[]): boolean {
  return namedIds.includes(brokerId) || namedIds.includes(nodeOfBroker(brokerId));
}

/** For messages, such as "node 1" or "broker 9000102 of node 1". */
export function describeBroker(brokerId: number): string {
  const node = `node ${nodeOfBroker(brokerId)}`;
  return coreOfBroker(brokerId) === 1 ? node : `broker ${brokerId} of ${node}`;
}

/** Apache Kafka would take a folder such as `core-2` for a partition, but refuses to start beside this one. */
export const coresFolderName = "cores";

/** Each further broker has a log directory within each log directory of its node. */
export function directoryOfCore(nodeDirectory: string, core: number): string {
  return core === 1 ? nodeDirectory : `${nodeDirectory}/${coresFolderName}/${core}`;
}

/** The reverse of `directoryOfCore`. */
export function directoryOfNode(brokerDirectory: string): string {
  return brokerDirectory.replace(new RegExp(`[\\\\/]${coresFolderName}[\\\\/]\\d+$`), "");
}
