/**
 * Fences a killed broker before its session expires. If its connection has closed and its ports refuse new ones, its
 * process has ended. A broker that is only silent keeps its session.
 *
 * The fenced broker leaves the in-sync sets, although it may be the only one that has lost nothing. So the others must
 * prove with a heartbeat that they have not crashed with it, and at most one node per session timeout is fenced early.
 * A registration record without a change prompts Samsa's brokers to send that heartbeat at once. It also prompts the
 * suspect, which may be alive behind a wrong address or a firewall.
 *
 * Invariants: any contact of the suspect ends the suspicion; early fencing never elects an unclean leader.
 */
import assert from "node:assert";
import { type Clock, type Logger, sleep } from "@samsa/env";
import { brokerFencingRecords, unchangedRegistrationRecord } from "../brokers/broker-fencing.ts";
import { leaderRecoveryState, noLeader } from "../image/partition-image.ts";
import type { ControllerState } from "../operation/control-operation.ts";
import { PartitionLeaderElector } from "../partitions/partition-elections.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** The delays before the probes: a process that is ending may close its listener after its connections. */
const probeDelaysMs = [0, 50, 250];
/** The time for a living suspect to send a heartbeat. */
const graceMs = 200;
const checkIntervalMs = 20;

export interface EarlyFencingOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns undefined when the leadership has ended. */
  readonly state: () => ControllerState | undefined;
  /** Returns whether the records were appended. */
  readonly append: (records: readonly MetadataRecord[]) => boolean;
  readonly refusesConnections: (nodeId: number) => Promise<boolean>;
}

/** Call it when the broker's connection has closed. Resolves when the suspicion has ended. */
export async function fenceBrokerIfKilled(options: EarlyFencingOptions, brokerId: number): Promise<void> {
  const { clock, logger, append } = options;
  const sinceMs = clock.monotonicMs();
  const pause = (delayMs: number) => sleep(clock, delayMs, { background: true });
  const suspect = () => {
    const state = options.state();
    const broker = state?.image.cluster.broker(brokerId);
    return state && broker && state.heartbeats.isSilentSince(brokerId, sinceMs) ? { state, broker } : undefined;
  };
  let isRefused = false;
  for (const delayMs of probeDelaysMs) {
    await pause(delayMs);
    isRefused = suspect() !== undefined && (await options.refusesConnections(brokerId));
    if (isRefused) break;
  }
  const refusing = isRefused ? suspect() : undefined;
  if (refusing === undefined || !append([unchangedRegistrationRecord(refusing.broker)])) return;
  await pause(graceMs);
  for (let found = suspect(); found !== undefined; found = suspect()) {
    const { state, broker } = found;
    if (state.heartbeats.hasFailedAlone(brokerId, sinceMs)) {
      const records = brokerFencingRecords(state, broker);
      if (!needsUncleanElection(state, brokerId, records) && append(records))
        logger.warn("Fencing a broker whose connection has closed and whose port refuses new ones", {
          broker: brokerId,
        });
      return;
    }
    await pause(checkIntervalMs);
  }
}

/** Also if the records leave a partition without a leader until the other replicas have reported their logs. */
function needsUncleanElection(state: ControllerState, brokerId: number, records: readonly MetadataRecord[]): boolean {
  const elections = new PartitionLeaderElector(state);
  return records.some((record) => {
    if (record.type !== "PartitionChangeRecord" || record.message.leader !== noLeader) return isUncleanElection(record);
    const { topicId, partitionId: partitionIndex } = record.message;
    const topic = state.image.topics.topicById(topicId);
    const partition = topic?.partitions.get(partitionIndex);
    assert(topic !== undefined && partition !== undefined, "a changed partition must exist");
    const requested = { change: { remove: brokerId }, wait: "none" } as const;
    return elections.uncleanElection({ topic, partitionIndex, partition }, requested).kind === "elected";
  });
}

export function isUncleanElection({ type, message }: MetadataRecord): boolean {
  return type === "PartitionChangeRecord" && message.leaderRecoveryState === leaderRecoveryState.recovering;
}
