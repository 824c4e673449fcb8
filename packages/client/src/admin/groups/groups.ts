/**
 * `admin.groups`: classic groups, consumer groups (KIP-848) and streams groups (KIP-1071), with their members and
 * offsets.
 */

import { errorCode } from "@samsa/protocol";
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { listGroupsResponse } from "@samsa/protocol/messages/list-groups-response";
import type { CallOptions, Deadline } from "../../cluster/deadline.ts";
import type { OffsetToCommit } from "../../offsets/group-identity.ts";
import type { TopicPartition, TopicPartitionOffset } from "../../offsets/topic-partition.ts";
import { RecordsAdmin } from "../records.ts";
import {
  type AdminRequestSender,
  errorCodeToOutcome,
  type OnMissing,
  type Outcome,
  runAndCaptureOutcome,
  throwOnErrorCode,
} from "../requests/requests.ts";
import { sendToCoordinators } from "../requests/send-to-coordinators.ts";
import { describeGroup, type GroupDescription } from "./describe-group.ts";
import { type CommittedOffset, GroupOffsets, type GroupOffsetsWithLag, type OffsetWithLag } from "./group-offsets.ts";
import { type AwaitScheduledJobs, GroupWaiter, type PartitionBehind } from "./group-waiter.ts";
import { type OffsetResetTarget, type PlannedOffset, planOffsetReset } from "./offset-plan.ts";
import { ShareGroupsAdmin } from "./share-groups.ts";

/**
 * A group as the brokers list it. The type and the state are in Kafka's words, such as `Stable`; "" when the broker is
 * too old to report it.
 */
export interface ListedGroup {
  readonly groupId: string;
  readonly type: string;
  readonly state: string;
  readonly protocolType: string;
}

/** The options of `admin.groups.list`. */
export interface ListGroupsOptions extends CallOptions {
  /** Lists only groups in these states. Upper and lower case are the same. */
  readonly states?: readonly string[];
  /** Lists only groups of these types. Upper and lower case are the same. */
  readonly types?: readonly string[];
  /** Receives the error of a broker that does not respond; the call then returns a partial result. */
  readonly onMissing?: OnMissing;
}

/** The options of `admin.groups.caughtUp`. */
export interface CaughtUpOptions extends CallOptions {
  /** Called after each check that finds partitions behind. */
  readonly onProgress?: (behind: readonly PartitionBehind[]) => void;
}

/** Names a member by the id that the broker has given it, or by the instance id that it has chosen itself. */
export type MemberToRemove = { readonly memberId: string } | { readonly instanceId: string };

interface GroupId {
  readonly groupId: string;
}

/** The topic in which the brokers store groups. */
const keptIn = "__consumer_offsets";
const typesFilterVersion = 5;
const listApi = { request: listGroupsRequest, response: listGroupsResponse };
const deleteApi = { request: deleteGroupsRequest, response: deleteGroupsResponse };
/** In older versions a member can only remove itself. */
const leaveApi = { request: leaveGroupRequest, response: leaveGroupResponse, lowestVersion: 3 };
const reasonVersion = 5;

/** `admin.groups`: lists, describes and deletes groups, and reads and changes their offsets. */
export class GroupsAdmin {
  readonly #requests: AdminRequestSender;
  readonly #offsets: GroupOffsets;
  readonly #awaitScheduledJobs: AwaitScheduledJobs;

  /** @internal */
  constructor(requests: AdminRequestSender, awaitScheduledJobs: AwaitScheduledJobs) {
    this.#awaitScheduledJobs = awaitScheduledJobs;
    this.#requests = requests;
    this.#offsets = new GroupOffsets(requests);
  }

  /**
   * Lists the groups of all brokers. Rejects if a broker does not respond, unless `onMissing` is there to receive the
   * reason.
   */
  async list({ states, types, onMissing, ...options }: ListGroupsOptions = {}): Promise<ListedGroup[]> {
    const responses = await this.#requests.sendToBrokers(
      keptIn,
      {
        what: "listing the groups",
        api: listApi,
        deadline: this.#requests.deadline(options),
        message: (version) => (version >= typesFilterVersion ? { typesFilter: types ?? [] } : {}),
        check: (response) => throwOnErrorCode(response.errorCode, "ListGroups"),
      },
      onMissing,
    );
    const isAmong = (value: string, requested: readonly string[] | undefined) =>
      requested === undefined || requested.some((each) => each.toLowerCase() === value.toLowerCase());
    return responses
      .flatMap(({ response }) => response.groups)
      .map(({ groupId, groupType, groupState, protocolType }) => ({
        groupId,
        type: groupType,
        state: groupState,
        protocolType,
      }))
      .filter(({ type, state }) => isAmong(state, states) && isAmong(type, types))
      .toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1));
  }

  /** Returns the state and members of each group. */
  async describe(
    groupIds: readonly string[],
    options: CallOptions = {},
  ): Promise<Outcome<GroupId, GroupDescription>[]> {
    const deadline = this.#requests.deadline(options);
    return Promise.all(
      groupIds.map((groupId) =>
        runAndCaptureOutcome({ groupId }, () => describeGroup(this.#requests, groupId, deadline)),
      ),
    );
  }

  /** Deletes groups. They must not have members. */
  async delete(groupIds: readonly string[], options: CallOptions = {}): Promise<Outcome<GroupId>[]> {
    const deadline = this.#requests.deadline(options);
    const deleted = new Set<string>();
    if (groupIds.length > 1)
      await sendToCoordinators(this.#requests, [...new Set(groupIds)], deadline, async (broker, groupsNames) => {
        const request = { target: { broker }, api: deleteApi, deadline, message: () => ({ groupsNames }) };
        const { results } = await this.#requests.sendOnce(request);
        for (const result of results) if (result.errorCode === errorCode.NONE) deleted.add(result.groupId);
      });
    return Promise.all(
      groupIds.map((groupId) =>
        runAndCaptureOutcome({ groupId }, async () => {
          if (deleted.delete(groupId)) return {};
          const what = `deleting group ${groupId}`;
          await this.#requests.send({
            what,
            target: { group: groupId },
            api: deleteApi,
            deadline,
            message: () => ({ groupsNames: [groupId] }),
            check: ({ results }) =>
              throwOnErrorCode(results[0]?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR, what, null, "DELETE"),
          });
          return {};
        }),
      ),
    );
  }

  /**
   * Returns the committed offsets of the group and its lag. If the end offset of a partition is unknown, its committed
   * offset comes with an `error`.
   */
  async offsets(groupId: string, options: CallOptions = {}): Promise<Outcome<CommittedOffset, OffsetWithLag>[]> {
    return this.#offsets.committed(groupId, this.#requests.deadline(options));
  }

  /**
   * Resolves when the group has processed and committed all records that were committed before the call. For a streams
   * application this includes the records that it derives from them and reads again. For a queue, each job that is
   * due has had an attempt. It also waits for a group that does not exist yet. The error of a timeout names the
   * partitions that are behind.
   */
  async caughtUp(groupId: string, { onProgress, ...options }: CaughtUpOptions = {}): Promise<void> {
    const requests = this.#requests;
    const shareGroups = new ShareGroupsAdmin(requests, this);
    const [deadline, awaitScheduledJobs] = [requests.deadline(options), this.#awaitScheduledJobs];
    await new GroupWaiter(groupId, { requests, shareGroups, deadline, onProgress, awaitScheduledJobs }).wait();
  }

  /** Does the same as `offsets` for many groups, with few requests. */
  async offsetsOf(
    groupIds: readonly string[],
    options: CallOptions = {},
  ): Promise<Outcome<GroupId, GroupOffsetsWithLag>[]> {
    return this.#offsets.ofGroups(groupIds, this.#requests.deadline(options));
  }

  /**
   * Returns for each partition how many milliseconds ago the next record at the offset was written; 0 if there is none.
   */
  async waitingMs(
    offsets: readonly TopicPartitionOffset[],
    options: CallOptions = {},
  ): Promise<Outcome<TopicPartitionOffset, { readonly waitingMs: number }>[]> {
    return this.#offsets.waitingMs(offsets, this.#requests.deadline(options));
  }

  /**
   * Calculates new offsets for the group without changing them. Pass the outcomes without an error to `alterOffsets`.
   * By default, the plan has all partitions with committed offsets.
   */
  async planOffsets(
    groupId: string,
    goal: OffsetResetTarget,
    { partitions, ...options }: CallOptions & { readonly partitions?: readonly TopicPartition[] } = {},
  ): Promise<Outcome<TopicPartition, PlannedOffset>[]> {
    const committed = await this.#offsets.fetch(groupId, this.#requests.deadline(options));
    const chosen = partitions ?? ("offsets" in goal ? goal.offsets : committed);
    return planOffsetReset(new RecordsAdmin(this.#requests), committed, chosen, goal, options);
  }

  /** Changes the committed offsets. The group must not have members. */
  async alterOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
    options: CallOptions = {},
  ): Promise<Outcome<TopicPartition>[]> {
    return this.#offsets.alter(groupId, offsets, this.#requests.deadline(options));
  }

  /** Deletes committed offsets. No member of the group may be subscribed to these topics. */
  async deleteOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<Outcome<TopicPartition>[]> {
    return this.#offsets.delete(groupId, partitions, this.#requests.deadline(options));
  }

  /** Removes members from a classic group, or all members if none are named. A member that is still running rejoins. */
  async removeMembers(
    groupId: string,
    members?: readonly MemberToRemove[],
    options: CallOptions = {},
  ): Promise<Outcome<{ readonly memberId: string; readonly instanceId: string | null }>[]> {
    const deadline = this.#requests.deadline(options);
    const identities = members?.map(identityOf) ?? (await this.#membersOf(groupId, deadline));
    if (identities.length === 0) return [];
    const response = await this.#requests.send({
      what: `removing members of group ${groupId}`,
      target: { group: groupId },
      api: leaveApi,
      deadline,
      message: (version) => ({
        groupId,
        members: identities.map((identity) => ({
          ...identity,
          ...(version >= reasonVersion ? { reason: "removed by an administrator" } : {}),
        })),
      }),
      check: (whole) => throwOnErrorCode(whole.errorCode, `removing members of group ${groupId}`, null, "READ"),
    });
    return response.members.map((member) =>
      errorCodeToOutcome(
        { memberId: member.memberId, instanceId: member.groupInstanceId },
        member,
        `removing member ${member.groupInstanceId ?? member.memberId}`,
        () => ({}),
      ),
    );
  }

  async #membersOf(groupId: string, deadline: Deadline): Promise<MemberIdentity[]> {
    const { members } = await describeGroup(this.#requests, groupId, deadline);
    return members.map(({ memberId, instanceId }) => ({ memberId, groupInstanceId: instanceId }));
  }
}

interface MemberIdentity {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

function identityOf(member: MemberToRemove): MemberIdentity {
  return "memberId" in member
    ? { memberId: member.memberId, groupInstanceId: null }
    : { memberId: "", groupInstanceId: member.instanceId };
}
