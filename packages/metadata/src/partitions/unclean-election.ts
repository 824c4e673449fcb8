/**
 * Chooses the leader of a partition that has no clean candidate; a pure function. The most complete log wins: by the
 * leader epoch of its last record, and then by its end offset, as in the unclean recovery of KIP-966.
 *
 * The default leader is the one that Apache Kafka elects without looking at logs: the last known leader, or the first
 * live replica if unclean elections are allowed.
 *
 * Invariants: another replica replaces the default leader only if its log is known to be no worse; without a default
 * leader, nobody is elected until every replica has reported its log.
 */

export interface ReplicaLog {
  /** The leader epoch of the last record; -1 if it is unknown, as when retention has deleted all records. */
  readonly lastEpoch: number;
  readonly endOffset: number;
  /** Fenced replicas whose acknowledged records are all in this log. Only the last leader's list is up to date. */
  readonly supersededReplicas?: readonly number[];
}

export type ReplicaStatus = { readonly id: number } & (
  | { readonly state: "reported"; readonly log: ReplicaLog }
  /** It can lead, and its report is on its way. */
  | { readonly state: "reporting" }
  /** It can lead, but never reports: its broker runs Apache Kafka. */
  | { readonly state: "unknown" }
  /** Its broker has registered, and is not unfenced yet. */
  | { readonly state: "starting" }
  /** Its disk was replaced: it has reported an empty log, and cannot lead before its new directory is assigned. */
  | { readonly state: "replaced" }
  /** Its broker is fenced, or its log is offline. */
  | { readonly state: "missing" }
  | { readonly state: "unregistered" }
);

/** The replicas for which an election waits. `all` also waits if the default leader never reports its log. */
export type ElectionWait = "none" | "running" | "missing" | "all";

export interface UncleanElection {
  /** In the order of the assignment. */
  readonly replicas: readonly ReplicaStatus[];
  /** Undefined while a replica is in sync, or is eligible and may have more acknowledged records. */
  readonly lastKnownLeader: number | undefined;
  /** By `unclean.leader.election.enable`, or by a request. */
  readonly isAllowed: boolean;
  readonly wait: ElectionWait;
}

export type UncleanElectionResult =
  | { readonly kind: "elected"; readonly leader: number }
  /** With the wait `none`, a leader would be elected. */
  | { readonly kind: "waiting"; readonly awaited: readonly number[] }
  | { readonly kind: "impossible" };

type State = ReplicaStatus["state"];
type ReportedReplica = Extract<ReplicaStatus, { state: "reported" }>;

const awaitedStates: Readonly<Record<ElectionWait, readonly State[]>> = {
  none: [],
  running: ["reporting", "starting"],
  missing: ["reporting", "starting", "missing"],
  all: ["reporting", "starting", "missing"],
};

const canLead = ({ state }: ReplicaStatus) => state === "reported" || state === "reporting" || state === "unknown";

export function decideUncleanElection(election: UncleanElection): UncleanElectionResult {
  const { replicas, lastKnownLeader, isAllowed, wait } = election;
  const candidates = replicas.filter(canLead);
  const reported = replicas.filter((replica) => replica.state === "reported");
  const byDefault = candidates.find(({ id }) => id === lastKnownLeader) ?? (isAllowed ? candidates[0] : undefined);
  if (byDefault === undefined) {
    const areAllBack = replicas.every(({ state }) => state === "reported" || state === "replaced");
    return areAllBack && reported.length > 0 ? elected(mostCompleteReplica(reported)) : { kind: "impossible" };
  }
  if (byDefault.state === "unknown" && wait !== "all") return elected(byDefault);
  const superseded = reported.find(({ id }) => id === lastKnownLeader)?.log.supersededReplicas ?? [];
  const awaited = replicas.filter(
    ({ id, state }) => awaitedStates[wait].includes(state) && !(state === "missing" && superseded.includes(id)),
  );
  const isAlone = candidates.length === 1 && awaited.every((replica) => replica === byDefault);
  if (awaited.length > 0 && !isAlone) return { kind: "waiting", awaited: awaited.map(({ id }) => id) };
  if (byDefault.state !== "reported") return elected(byDefault);
  const best = mostCompleteReplica([byDefault, ...reported]);
  // No log is worse than one that never had a record.
  const unknown = best.log.endOffset === 0 ? candidates.find(({ state }) => state === "unknown") : undefined;
  return elected(unknown ?? best);
}

function elected({ id }: ReplicaStatus): UncleanElectionResult {
  return { kind: "elected", leader: id };
}

/** Of equal logs the first one wins. A log without an epoch wins only if it ends after the best one with an epoch. */
function mostCompleteReplica(replicas: readonly ReportedReplica[]): ReportedReplica {
  const byEpoch = replicas.reduce((best, next) =>
    (next.log.lastEpoch - best.log.lastEpoch || next.log.endOffset - best.log.endOffset) > 0 ? next : best,
  );
  return replicas.reduce(
    (best, next) => (next.log.lastEpoch < 0 && next.log.endOffset > best.log.endOffset ? next : best),
    byEpoch,
  );
}
