/** A member of a streams group: one thread of an application, with its metadata and its tasks. Immutable. */
import type { StreamsGroupCurrentMemberAssignmentValue } from "@samsa/protocol/messages/streams-group-current-member-assignment-value";
import type {
  StreamsGroupMemberMetadataValueEndpoint as Endpoint,
  StreamsGroupMemberMetadataValue,
} from "@samsa/protocol/messages/streams-group-member-metadata-value";
import { specialMemberEpoch } from "../../groups/members/member-epoch.ts";
import { hasSameClientDetails, type ModernGroupMember } from "../../groups/modern-group.ts";
import { isSameOwnedTasks, noOwnedTasks, type OwnedTasks } from "../tasks.ts";

/** Member states, as numbered in records; the numbers differ from those of consumer groups. */
export const streamsMemberState = {
  /** The member has its whole target assignment. */
  stable: 1,
  /** The member must revoke tasks and has not confirmed that yet. */
  unrevoked: 2,
  /** The member waits for tasks that other members have not released yet. */
  unreleased: 3,
} as const;

export interface StreamsMember extends ModernGroupMember {
  /** The epoch of the topology that the member runs. */
  readonly topologyEpoch: number;
  /** Members of one process share its state directory, so the process cannot have a task twice. */
  readonly processId: string;
  /** Where the member's state can be queried; null if it cannot. */
  readonly userEndpoint: Endpoint | null;
  /** The member's tags, by key. */
  readonly clientTags: ReadonlyMap<string, string>;
  /** One of `streamsMemberState`; later versions of Kafka may add others. */
  readonly state: number;
  readonly assigned: OwnedTasks;
  /** Tasks that the member must revoke; no other member gets them before that. */
  readonly revoking: OwnedTasks;
}

export function newStreamsMember(id: string): StreamsMember {
  return {
    id,
    instanceId: null,
    rackId: null,
    clientId: "",
    clientHost: "",
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: "",
    userEndpoint: null,
    clientTags: new Map(),
    epoch: specialMemberEpoch.joining,
    previousEpoch: specialMemberEpoch.joining,
    state: streamsMemberState.stable,
    assigned: noOwnedTasks,
    revoking: noOwnedTasks,
  };
}

export function withMemberMetadata(member: StreamsMember, value: StreamsGroupMemberMetadataValue): StreamsMember {
  const { clientTags, ...others } = value;
  return { ...member, ...others, clientTags: clientTagsToMap(clientTags) };
}

export function clientTagsToMap(
  tags: readonly { readonly key: string; readonly value: string }[],
): ReadonlyMap<string, string> {
  return new Map(tags.map(({ key, value }) => [key, value]));
}

export function withCurrentAssignment(
  member: StreamsMember,
  value: StreamsGroupCurrentMemberAssignmentValue,
): StreamsMember {
  const { memberEpoch: epoch, previousMemberEpoch: previousEpoch, state } = value;
  const assigned = {
    active: heldOf(value.activeTasks, epoch),
    standby: heldOf(value.standbyTasks, 0),
    warmup: heldOf(value.warmupTasks, 0),
  };
  const revoking = {
    active: heldOf(value.activeTasksPendingRevocation, epoch),
    standby: heldOf(value.standbyTasksPendingRevocation, 0),
    warmup: heldOf(value.warmupTasksPendingRevocation, 0),
  };
  return { ...member, epoch, previousEpoch, state, assigned, revoking };
}

type RecordedTasks = StreamsGroupCurrentMemberAssignmentValue["activeTasks"];

/** `epoch` is used for tasks that are recorded without one. */
function heldOf(recorded: RecordedTasks, epoch: number): OwnedTasks["active"] {
  return new Map(
    recorded.map(({ subtopologyId, partitions, assignmentEpochs: epochs }) => {
      const isWhole = epochs !== null && epochs.length === partitions.length;
      const entries = partitions.map(
        (partition, index) => [partition, isWhole ? (epochs[index] as number) : epoch] as const,
      );
      return [subtopologyId, new Map(entries)];
    }),
  );
}

/** Whether the member has its whole target assignment of that epoch. */
export function isMemberReconciled({ state, epoch }: StreamsMember, targetEpoch: number): boolean {
  return state === streamsMemberState.stable && epoch === targetEpoch;
}

/** Whether the members' metadata is equal. */
export function isSameMemberMetadata(a: StreamsMember, b: StreamsMember): boolean {
  return (
    hasSameClientDetails(a, b) &&
    a.topologyEpoch === b.topologyEpoch &&
    a.processId === b.processId &&
    a.userEndpoint?.host === b.userEndpoint?.host &&
    a.userEndpoint?.port === b.userEndpoint?.port &&
    a.clientTags.size === b.clientTags.size &&
    [...a.clientTags].every(([key, value]) => b.clientTags.get(key) === value)
  );
}

export function isSameAssignment(a: StreamsMember, b: StreamsMember): boolean {
  return (
    a.epoch === b.epoch &&
    a.previousEpoch === b.previousEpoch &&
    a.state === b.state &&
    isSameOwnedTasks(a.assigned, b.assigned) &&
    isSameOwnedTasks(a.revoking, b.revoking)
  );
}
