/** The controller quorum: the leader, and the lag of the other controllers and the brokers in the metadata log. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

type Role = "leader" | "follower" | "observer";

export const describeQuorum = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Describe"] }),
  async handle({ admin, clock }) {
    const { leaderId, leaderEpoch, highWatermark, voters, observers } = await admin.cluster.quorum();
    const end = voters.find(({ id }) => id === leaderId)?.logEndOffset ?? highWatermark;
    const nowMs = clock.nowMs();
    const roleOf = (id: number): Role => (id === leaderId ? "leader" : "follower");
    const replicas = [
      ...voters.map((voter) => ({ ...voter, role: roleOf(voter.id) })),
      ...observers.map((observer) => ({ ...observer, role: "observer" as const })),
    ];
    return {
      leaderId,
      leaderEpoch,
      highWatermark,
      replicas: replicas.map(({ id, directoryId, role, logEndOffset, lastCaughtUpTimestamp }) => ({
        id,
        directoryId,
        role,
        logEndOffset,
        lag: end - logEndOffset,
        /** How long the replica has been behind; null if the leader does not know. */
        behindForMs: lastCaughtUpTimestamp < 0 ? null : Math.max(0, nowMs - lastCaughtUpTimestamp),
      })),
    };
  },
});
