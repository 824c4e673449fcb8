/** The replicas in the picture: leaders, followers, replicas out of sync, and the order by urgency. */
export interface ReplicaPlacement {
  readonly partition: number;
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
}

export type ReplicaState = keyof typeof replicaStateLabels;

export const replicaStateLabels = {
  leads: "is the leader here",
  follows: "is in sync here",
  behind: "is not in sync here",
  lost: "has no leader",
} as const;

interface ShownReplicas {
  readonly shown: readonly { readonly partition: number; readonly state: ReplicaState }[];
  readonly more: number;
}

/** The replicas on a broker. If there are too many, those with problems are shown first. */
export function replicasOnBroker(
  broker: number,
  partitions: readonly ReplicaPlacement[],
  shownMax: number,
): ShownReplicas {
  const held = partitions
    .filter(({ replicas }) => replicas.includes(broker))
    .map((each) => ({ partition: each.partition, state: stateOn(broker, each) }));
  const isWell = ({ state }: { readonly state: ReplicaState }): number =>
    Number(state === "leads" || state === "follows");
  const chosen = held.length <= shownMax ? held : held.toSorted((a, b) => isWell(a) - isWell(b)).slice(0, shownMax);
  return { shown: chosen.toSorted((a, b) => a.partition - b.partition), more: held.length - chosen.length };
}

function stateOn(broker: number, { leader, inSyncReplicas }: ReplicaPlacement): ReplicaState {
  if (leader < 0) return "lost";
  if (leader === broker) return "leads";
  return inSyncReplicas.includes(broker) ? "follows" : "behind";
}

interface ListedTopic {
  readonly name: string;
  readonly isInternal: boolean;
  readonly withoutLeader: number;
  readonly notInSync: number;
}

/** Among topics with the same state, internal ones come last. */
export function sortUnhealthyFirst<Topic extends ListedTopic>(topics: readonly Topic[]): Topic[] {
  return topics.toSorted(
    (a, b) =>
      Number(b.withoutLeader > 0) - Number(a.withoutLeader > 0) ||
      Number(b.notInSync > 0) - Number(a.notInSync > 0) ||
      Number(a.isInternal) - Number(b.isInternal) ||
      (a.name < b.name ? -1 : 1),
  );
}
