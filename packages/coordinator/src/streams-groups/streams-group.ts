/**
 * The threads of a Kafka Streams application (KIP-1071). The broker stores the application's topology, creates its
 * internal topics, and assigns tasks to the members.
 */
import type { TopicsImage } from "@samsa/metadata/image";
import type { AssignedPartitions, CommittedTopic } from "../groups/group.ts";
import { ModernGroup } from "../groups/modern-group.ts";
import {
  clientTagsToMap,
  isMemberReconciled,
  newStreamsMember,
  type StreamsMember,
  withCurrentAssignment,
  withMemberMetadata,
} from "./members/streams-member.ts";
import { groupTombstones, memberTombstones, type StreamsGroupRecord } from "./streams-group-records.ts";
import { TaskOwners } from "./task-owners.ts";
import { noOwnedTasks, type TasksByKind, tasksFromLists } from "./tasks.ts";
import type { ConfiguredTopology } from "./topology/configured-topology.ts";
import { type StreamsGroupTopology, subtopologyIdsBySourceTopic } from "./topology/topology.ts";

export class StreamsGroup extends ModernGroup<StreamsMember> {
  readonly type = "streams";
  validatedTopologyEpoch = 0;
  /** The settings that the assignor last used, by name. */
  assignmentConfigs: ReadonlyMap<string, string> = new Map();
  topology: StreamsGroupTopology | undefined;
  readonly targets = new Map<string, TasksByKind>();
  readonly owners = new TaskOwners();
  /** Not in the log: the topology configured for the existing topics. */
  configured: ConfiguredTopology | undefined;
  /** Not in the log: the topics for which `configured` was last computed. */
  checkedTopics: TopicsImage | undefined;
  /** Not in the log: the member that requested the shutdown of the whole application. */
  shutdownMemberId: string | undefined;
  /** Not in the log: increases when tasks move between members with an endpoint. */
  endpointEpoch = 0;
  #sources: ReadonlyMap<string, string> = new Map();

  get stateName(): "Empty" | "NotReady" | "Assigning" | "Reconciling" | "Stable" {
    if (this.members.size === 0) return "Empty";
    if (this.topology?.epoch !== this.validatedTopologyEpoch) return "NotReady";
    return this.progress;
  }

  replay(record: StreamsGroupRecord): void {
    switch (record.type) {
      case "StreamsGroupMetadata":
        if (record.value === null) return;
        this.epoch = record.value.epoch;
        this.metadataHash = record.value.metadataHash;
        this.validatedTopologyEpoch = record.value.validatedTopologyEpoch;
        this.assignmentConfigs = clientTagsToMap(record.value.lastAssignmentConfigs ?? []);
        return;
      case "StreamsGroupTopology":
        this.topology = record.value ?? undefined;
        this.#sources = record.value === null ? new Map() : subtopologyIdsBySourceTopic(record.value);
        return;
      case "StreamsGroupTargetAssignmentMetadata":
        this.replayTargetEpoch(record.value);
        return;
      case "StreamsGroupTargetAssignmentMember":
        if (record.value === null) this.targets.delete(record.key.memberId);
        else this.targets.set(record.key.memberId, tasksFromLists(record.value));
        return;
      case "StreamsGroupMemberMetadata":
      case "StreamsGroupCurrentMemberAssignment":
        this.#replayMember(record);
    }
  }

  /** An empty group keeps its topology, but its offsets can expire. */
  isSubscribedTo(topic: string): boolean {
    return this.members.size > 0 && this.#sources.has(topic);
  }

  *assignedPartitions(): Generator<AssignedPartitions> {
    for (const { assigned } of this.members.values())
      for (const [topic, subtopologyId] of this.#sources)
        yield { topic, partitions: assigned.active.get(subtopologyId)?.keys() ?? [] };
  }

  deletionRecords(): StreamsGroupRecord[] {
    const ofMembers = [...this.members.keys()].flatMap((memberId) => memberTombstones(this.id, memberId));
    return [...ofMembers, ...groupTombstones(this.id)];
  }

  protected override isReconciled(member: StreamsMember, targetEpoch: number): boolean {
    return isMemberReconciled(member, targetEpoch);
  }

  protected override hasSince(
    { assigned, revoking }: StreamsMember,
    topics: readonly CommittedTopic[],
    epoch: number,
  ): boolean {
    return topics.every(({ name, partitions }) => {
      const subtopologyId = this.#sources.get(name) ?? "";
      return partitions.every(({ partitionIndex }) => {
        const held = [assigned, revoking].map(({ active }) => active.get(subtopologyId)?.get(partitionIndex));
        const since = held[0] ?? held[1];
        return since !== undefined && since <= epoch;
      });
    });
  }

  #replayMember(
    record: Extract<StreamsGroupRecord, { type: "StreamsGroupMemberMetadata" | "StreamsGroupCurrentMemberAssignment" }>,
  ): void {
    const { memberId } = record.key;
    if (record.value === null) {
      this.replayWithdrawal(memberId, record.type === "StreamsGroupCurrentMemberAssignment");
      return;
    }
    const before = this.members.get(memberId) ?? newStreamsMember(memberId);
    this.put(
      record.type === "StreamsGroupMemberMetadata"
        ? withMemberMetadata(before, record.value)
        : withCurrentAssignment(before, record.value),
    );
  }

  protected override withoutWork(member: StreamsMember): StreamsMember {
    return { ...member, assigned: noOwnedTasks, revoking: noOwnedTasks };
  }

  protected override remove(member: StreamsMember): void {
    super.remove(member);
    if (this.members.size === 0) this.shutdownMemberId = undefined;
  }
}
