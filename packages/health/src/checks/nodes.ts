/** Nodes that are down, and the quorum of controllers. */

import { KafkaError } from "@samsa/client";
import { readableDuration } from "@samsa/env";
import { brokersByNode, nodeOfBroker } from "@samsa/metadata/node-brokers";
import type { BrokerState, ClusterState, QuorumDescription, QuorumReplica } from "../state/cluster-state.ts";
import { createFinding, type HealthFinding } from "./finding.ts";
import { formatNodeList, topicNamesOfPartitions } from "./formatting.ts";
import { brokerReplacementObstacles } from "./replacement.ts";
import { describeReplicaLossImpact, downBrokerIds, quorumLagMs } from "./replicas.ts";

/** Several fetch timeouts, so that a busy voter is no finding. */
const voterLagMsMax = 10_000;

export function checkNodesAndQuorum(state: ClusterState): HealthFinding[] {
  const { quorum } = state;
  const down = [...brokersByNode(state.brokers)]
    .filter(([, ofNode]) => ofNode.every(({ status }) => status !== "up"))
    .map(([id, ofNode]) => nodeDown(state, id, ofNode));
  if (KafkaError.is(quorum)) return quorum.retriable ? [noQuorum(state), ...down] : down;
  const running = quorum.voters.filter(({ id }) => !downBrokerIds(state).includes(id));
  const behind = running.filter((voter) => quorumLagMs(quorum, voter) > voterLagMsMax);
  return [...down, ...behind.map((voter) => voterBehind(quorum, voter))];
}

function noQuorum(state: ClusterState): HealthFinding {
  const nodes = downBrokerIds(state);
  return createFinding("no-quorum", "critical", {
    cause: `No active controller responds, so leaders cannot change and topics cannot be created.${nodes.length === 0 ? "" : ` Down: ${formatNodeList(nodes)}.`}`,
    advice:
      "Start the controllers that are down, with their own directories. A majority of them must reach each other.",
    nodes,
  });
}

function nodeDown(state: ClusterState, id: number, brokers: readonly BrokerState[]): HealthFinding {
  const address = brokers[0]?.address;
  const status = brokers.every((broker) => broker.status === "fenced") ? "fenced" : "unreachable";
  const hosted = state.partitions.filter(({ replicas }) => replicas.some((each) => nodeOfBroker(each) === id));
  const down = downBrokerIds(state);
  const { severity, sentences } = describeReplicaLossImpact(hosted, down);
  const isVoter = !KafkaError.is(state.quorum) && state.quorum.voters.some((voter) => voter.id === id);
  const condition = status === "fenced" ? "is down: the controller has fenced it" : "does not respond";
  const cause = `Node ${id}${address === undefined ? "" : ` (${address})`} ${condition}.${isVoter ? " The quorum lacks its vote." : ""}${sentences}`;
  const fields = { cause, nodes: [id], topics: topicNamesOfPartitions(hosted) };
  const start = `Start node ${id}, or repair its network.${status === "fenced" ? " If it runs, its log says whether a disk hangs." : ""}`;
  // Replicas are copied from their leaders, and only a fenced node is known to be down for everybody.
  if (status !== "fenced" || KafkaError.is(state.quorum) || hosted.some(({ leader }) => leader < 0))
    return createFinding("node-down", severity, { ...fields, advice: start });
  const obstacles = brokerReplacementObstacles(state, id);
  const lost =
    obstacles.length === 0 ? "remove it" : `its replicas need a target first. ${obstacles.join(" ")} Then remove it`;
  return createFinding("node-down", severity, {
    ...fields,
    advice: `${start} If it is lost for good, ${lost}:`,
    command: `samsa cluster remove ${id}`,
  });
}

function voterBehind(quorum: QuorumDescription, voter: QuorumReplica): HealthFinding {
  const { id } = voter;
  const successor = quorum.observers.find(
    (each) => each.id === id && each.directoryId !== voter.directoryId && quorumLagMs(quorum, each) <= voterLagMsMax,
  );
  if (successor !== undefined)
    return createFinding("voter-replaced", "warning", {
      cause: `Controller ${id} runs with a new disk, so it is only an observer. The quorum still counts on its old directory ${voter.directoryId}.`,
      advice: `Restart it with controller.quorum.auto.join.enable=true. Or remove the old voter, and run "samsa quorum add-controller" with the node's configuration file:`,
      command: `samsa quorum remove-controller ${id} --controller-directory-id=${voter.directoryId}`,
      nodes: [id],
    });
  const lagMs = quorumLagMs(quorum, voter);
  const since = Number.isFinite(lagMs) ? `for ${readableDuration(lagMs)}` : "since the last election";
  return createFinding("voter-lagging", "warning", {
    cause: `Controller ${id} has not caught up with the metadata log ${since}, so the quorum lacks its vote.`,
    advice: `Start controller ${id}, or repair its network. If it is lost for good, remove it:`,
    command: `samsa cluster remove ${id}`,
    nodes: [id],
  });
}
