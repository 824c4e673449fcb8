/** Checks that the quorum survives the removal of a voter. Kafka's protocol has no such check. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Admin } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";

type Quorum = Awaited<ReturnType<Admin["cluster"]["quorum"]>>;

/** Longer than a fetch waits at the leader, so that the last fetch of a voter that has just died does not count. */
const freshAfterMs = 600;
const waitMsMax = 4000;
const pollMs = 200;

/** Returns the time of the description on the leader's clock. */
export function quorumLeaderClockMs({ voters }: Quorum): number {
  return Math.max(...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp));
}

/** Rejects with `StartError` unless a majority of the other voters fetches from the leader from now on. */
export async function checkVoterRemoval(admin: Admin, id: number): Promise<void> {
  let quorum = await admin.cluster.quorum();
  const sinceMs = quorumLeaderClockMs(quorum) + freshAfterMs;
  const deadlineMs = performance.now() + waitMsMax;
  for (;;) {
    const { voters, leaderId } = quorum;
    const others = voters.filter((voter) => voter.id !== id);
    if (others.length === voters.length) return;
    if (others.length === 0) throw new StartError(`Controller ${id} is the only voter. Add another one first.`);
    const silent = others.filter((voter) => voter.id !== leaderId && voter.lastFetchTimestamp <= sinceMs);
    if (silent.length < others.length / 2) return;
    if (performance.now() > deadlineMs) {
      const ids = (replicas: Quorum["voters"]) => replicas.map((voter) => voter.id).join(", ");
      throw new StartError(
        `Removing controller ${id} would make the quorum unavailable: the voters ${ids(others)} would have no running majority (not fetching: ${ids(silent)}). Start or remove those first; --force overrides.`,
      );
    }
    await sleep(pollMs);
    quorum = await admin.cluster.quorum();
  }
}
