/** The output formats of kafka-metadata-quorum.sh, kafka-features.sh, kafka-transactions.sh and kafka-configs.sh. */
import type { Admin } from "@samsa/client";
import { metadataVersionFeatureName, metadataVersionName } from "@samsa/metadata/releases";
import { formatTabSeparated, joinLines } from "./kafka-lines.ts";

type Quorum = Awaited<ReturnType<Admin["cluster"]["quorum"]>>;
type Replica = Quorum["voters"][number];

export function formatQuorumStatus(clusterId: string | null, quorum: Quorum, nowMs: number): string {
  const { leaderId, leaderEpoch, highWatermark, voters, observers } = quorum;
  const leader = voters.find(({ id }) => id === leaderId);
  const followers = voters.filter(({ id }) => id !== leaderId);
  const lag = Math.max(0, ...followers.map((each) => (leader?.logEndOffset ?? 0) - each.logEndOffset));
  const lagMs = Math.max(
    0,
    ...followers.map((each) => (each.lastCaughtUpTimestamp < 0 ? 0 : nowMs - each.lastCaughtUpTimestamp)),
  );
  const shown = (replicas: readonly Replica[], isVoter: boolean) =>
    `[${replicas
      .map(({ id, directoryId }) => {
        const endpoints = (quorum.nodes.find((node) => node.id === id)?.endpoints ?? []).map((each) => `"${each}"`);
        const where = isVoter && endpoints.length > 0 ? `, "endpoints": [${endpoints.join(", ")}]` : "";
        return `{"id": ${id}, "directoryId": "${directoryId}"${where}}`;
      })
      .join(", ")}]`;
  const values = {
    ClusterId: clusterId,
    LeaderId: leaderId,
    LeaderEpoch: leaderEpoch,
    HighWatermark: highWatermark,
    MaxFollowerLag: lag,
    MaxFollowerLagTimeMs: lagMs,
    CurrentVoters: shown(voters, true),
    CurrentObservers: shown(observers, false),
  };
  return joinLines(Object.entries(values).map(([name, value]) => `${`${name}:`.padEnd(24)}${value}`));
}

export function formatQuorumReplication({ leaderId, voters, observers }: Quorum): string {
  const end = voters.find(({ id }) => id === leaderId)?.logEndOffset ?? 0;
  const row = (replica: Replica, status: string) => [
    replica.id,
    replica.directoryId,
    replica.logEndOffset,
    end - replica.logEndOffset,
    replica.lastFetchTimestamp,
    replica.lastCaughtUpTimestamp,
    status,
  ];
  const leaderFirst = voters.toSorted((a, b) => Number(b.id === leaderId) - Number(a.id === leaderId));
  return formatTabSeparated(
    ["NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"],
    [
      ...leaderFirst.map((each) => row(each, each.id === leaderId ? "Leader" : "Follower")),
      ...observers.map((each) => row(each, "Observer")),
    ],
  );
}

type Features = Awaited<ReturnType<Admin["cluster"]["features"]>>;

export function formatFeatures({ features, epoch }: Features): string {
  return joinLines(
    features
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, supported, level }) => {
        const shown = (value: number) =>
          name === metadataVersionFeatureName ? (metadataVersionName(value) ?? `UNKNOWN ${value}`) : String(value);
        return (
          `Feature: ${name.padEnd(34)}SupportedMinVersion: ${shown(supported.lowest).padEnd(17)}` +
          `SupportedMaxVersion: ${shown(supported.highest).padEnd(17)}FinalizedVersionLevel: ${shown(level).padEnd(17)}Epoch: ${epoch}`
        );
      }),
  );
}

export function formatTransactionList(listed: Awaited<ReturnType<Admin["transactions"]["list"]>>): string {
  return formatTabSeparated(
    ["TransactionalId", "Coordinator", "ProducerId", "TransactionState"],
    listed.map(({ transactionalId, coordinator, producerId, state }) => [
      transactionalId,
      coordinator,
      producerId,
      state,
    ]),
  );
}

interface ConfigRow {
  readonly name: string;
  readonly value: string | null;
  readonly isSensitive: boolean;
  readonly synonyms: readonly { readonly source: string; readonly name: string; readonly value: string | null }[];
}

/** `entity`: a type and a name, such as "topic orders". */
export function formatEntityConfigs(
  entity: string,
  rows: readonly ConfigRow[],
  { all }: { readonly all?: true },
): string {
  return joinLines([
    `${all === true ? "All" : "Dynamic"} configs for ${entity} are:`,
    ...rows.map(({ name, value, isSensitive, synonyms }) => {
      const shown = synonyms.map((each) => `${each.source}:${each.name}=${each.value}`);
      return `  ${name}=${value} sensitive=${isSensitive} synonyms={${shown.join(", ")}}`;
    }),
  ]);
}
