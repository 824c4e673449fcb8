/** The controller quorum: the leader, and the lag of the other nodes in the metadata log. */
import { quorumLagMs } from "@samsa/health";
import { coreOfBroker, nodeOfBroker } from "@samsa/metadata/node-brokers";
import { Type } from "typebox";
import { readDownBrokerIds } from "../../cluster/down-brokers.ts";
import { defineApiOperation } from "../../operation.ts";

type Quorum = Parameters<typeof quorumLagMs>[0];

export interface QuorumNode {
  readonly id: number;
  readonly directoryId: string;
  readonly role: "leader" | "follower" | "observer";
  /** That of the node's slowest core. */
  readonly logEndOffset: number;
  readonly lag: number;
  /** How long the node has been behind; null if the leader does not know. */
  readonly behindForMs: number | null;
  /** The leader remembers the last fetch of a node that has died since. */
  readonly isOffline: boolean;
}

export const describeQuorum = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle(context) {
    const [quorum, down] = await Promise.all([context.admin.cluster.quorum(), readDownBrokerIds(context)]);
    const { leaderId, leaderEpoch, highWatermark } = quorum;
    return { leaderId, leaderEpoch, highWatermark, replicas: nodesOfQuorum(quorum, down) };
  },
});

/** Each further core is an observer. It counts for its node, unless it is down, which the table of brokers shows. */
export function nodesOfQuorum(quorum: Quorum, downBrokerIds: readonly number[]): QuorumNode[] {
  const { leaderId, highWatermark, voters, observers } = quorum;
  const end = voters.find(({ id }) => id === leaderId)?.logEndOffset ?? highWatermark;
  const cores = observers.filter(({ id }) => coreOfBroker(id) > 1 && !downBrokerIds.includes(id));
  return [...voters, ...observers.filter(({ id }) => coreOfBroker(id) === 1)].map((replica) => {
    const { id, directoryId } = replica;
    const all = [replica, ...cores.filter((core) => nodeOfBroker(core.id) === id)];
    const logEndOffset = Math.min(...all.map((each) => each.logEndOffset));
    const behindForMs = Math.max(...all.map((each) => quorumLagMs(quorum, each)));
    const role = !voters.includes(replica) ? "observer" : id === leaderId ? "leader" : "follower";
    return {
      id,
      directoryId,
      role,
      logEndOffset,
      lag: end - logEndOffset,
      behindForMs: Number.isFinite(behindForMs) ? behindForMs : null,
      isOffline: role !== "leader" && downBrokerIds.includes(id),
    };
  });
}
