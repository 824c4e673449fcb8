/**
 * A member of a streams group (KIP-1071). It sends its topology when it joins, and is assigned tasks instead of
 * partitions.
 */
import { KafkaError } from "@samsa/client";
import {
  type Cluster,
  type Deadline,
  explainWait,
  type HeartbeatMemberState,
  HeartbeatMembership,
  IdleMemberLog,
  stalledMemberTag,
  stoppedWriterTagKey,
} from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import { descriptionTagKey, errorCode, shortSessionTag } from "@samsa/protocol";
import {
  type StreamsGroupHeartbeatRequestSubtopology,
  type StreamsGroupHeartbeatRequestTaskIds,
  streamsGroupHeartbeatRequest,
} from "@samsa/protocol/messages/streams-group-heartbeat-request";
import {
  type StreamsGroupHeartbeatResponse,
  type StreamsGroupHeartbeatResponseEndpointToPartitions,
  streamsGroupHeartbeatResponse,
} from "@samsa/protocol/messages/streams-group-heartbeat-response";
import { type AssignedTask, formatTaskId, type TaskRole, tasksFromIdLists } from "./assigned-task.ts";
import type { StreamsGroupStatus } from "./group-statuses.ts";
import { type MemberWork, SessionChoice } from "./session-choice.ts";

/**
 * The heartbeat interval while a member has no tasks or the group reports a status. With the broker's interval of five
 * seconds a start would take three heartbeats: one for the internal topics, one for the assignment, and one to receive
 * it.
 */
const fastMs = 200;
/**
 * After this many fast heartbeats the member uses the broker's interval, because there may be more members than tasks.
 */
const fastResponsesMax = 50;

/** With `hasQuickFailover`. A member learns of a free task only from the response to a heartbeat. */
const quickHeartbeatMs = { withAllWork: 2500, other: 1000 };

export const streamsHeartbeatApi = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse };

export interface StreamsMembershipOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  readonly applicationId: string;
  /** The id of the instance. It is the same after a restart. */
  readonly processId: string;
  readonly rebalanceTimeoutMs: number;
  readonly graph: readonly StreamsGroupHeartbeatRequestSubtopology[];
  /** See `description/description.ts`. */
  readonly description: string | undefined;
  /** Called for each response, with the current statuses of the group and the broker's heartbeat interval. */
  readonly heartbeatReceived: (statuses: readonly StreamsGroupStatus[], heartbeatIntervalMs: number) => void;
  /** The endpoint for queries of this instance's rows. */
  readonly endpoint: { readonly host: string; readonly port: number } | undefined;
  /** Called with the partitions of each instance's endpoint. */
  readonly endpointsChanged: (endpoints: readonly StreamsGroupHeartbeatResponseEndpointToPartitions[]) => void;
  /**
   * Called when the group has a different topology than this instance. Resolves when the group has dropped it, and rejects if that is
   * impossible.
   */
  readonly graphRefused: (deadline: Deadline) => Promise<void>;
  /** Whether to ask all members of the group to stop. */
  readonly mustStopAll: () => boolean;
  readonly hasQuickFailover: boolean;
  /** Whether no other member can have a task with work. */
  readonly hasAllWork: () => boolean;
  readonly work: () => MemberWork;
  /** The group is told these two, so that `samsa health` can report them. */
  readonly isStalled: () => boolean;
  readonly stoppedWriter: () => string | undefined;
}

export function createStreamsMembership(options: StreamsMembershipOptions): HeartbeatMembership<AssignedTask> {
  const { cluster, logger, applicationId: groupId, heartbeatReceived } = options;
  let statuses: readonly StreamsGroupStatus[] = [];
  let hasTasks = false;
  let endpointsEpoch = -1;
  let fastResponses = 0;
  let isWaitingForClassicMembers = false;
  let wasGraphRefused = false;
  /** Once the tags have changed, each heartbeat has them, because any one can be lost. */
  let haveTagsChanged = false;
  const session = options.hasQuickFailover ? new SessionChoice(cluster.world.clock) : undefined;
  return new HeartbeatMembership({
    cluster,
    logger,
    groupId,
    instanceId: undefined,
    // Each SQL server is in the group of each view, so most members have no task.
    ...(!options.hasQuickFailover && { idleLog: new IdleMemberLog({ cluster, logger, explainWait }) }),
    nameOf: (task) => `${task.role} ${formatTaskId(task)}`,
    waitsFor({ code }) {
      // A closed application that used the classic protocol remains a member until its session expires.
      if (code !== "GROUP_ID_NOT_FOUND") return false;
      if (!isWaitingForClassicMembers)
        logger.warn(`The group ${groupId} still has members with the classic protocol: waiting until they have left`);
      isWaitingForClassicMembers = true;
      return true;
    },
    async send(member, deadline) {
      const [isStalled, stoppedWriter] = [options.isStalled(), options.stoppedWriter()];
      const chosen = session?.choose(options.work());
      haveTagsChanged ||= isStalled || stoppedWriter !== undefined || chosen === "usual";
      const tags = (haveTagsChanged || member.isJoining) && {
        clientTags: tagsOf(options, { isStalled, stoppedWriter, hasShortSession: chosen === "short" }),
      };
      const messageOf = member.tracked(() => ({ ...message(options, member, endpointsEpoch), ...tags }));
      const response = await cluster.send({ group: groupId }, streamsHeartbeatApi, messageOf, { deadline });
      if (response.errorCode === errorCode.INVALID_REQUEST && member.isJoining && !wasGraphRefused) {
        wasGraphRefused = true;
        await options.graphRefused(deadline);
        throw new KafkaError("INVALID_REQUEST", `the group ${groupId} has a different topology than this instance`, {
          retriable: true,
        });
      }
      if (response.errorCode === errorCode.UNKNOWN_MEMBER_ID) session?.expired();
      if (response.errorCode !== errorCode.NONE)
        throw KafkaError.ofCode(response.errorCode, `heartbeat to group ${groupId}`, response.errorMessage, {
          group: "READ on the group",
          topic: `READ on the input topics, and on those with the prefix ${groupId}-`,
        });
      statuses = response.status ?? statuses;
      heartbeatReceived(statuses, response.heartbeatIntervalMs);
      if (response.partitionsByUserEndpoint !== null) {
        endpointsEpoch = response.endpointInformationEpoch;
        options.endpointsChanged(response.partitionsByUserEndpoint);
      }
      const assignment = assignmentOf(response);
      if (assignment !== null) hasTasks = assignment.length > 0;
      const isFast = (statuses.length > 0 || !hasTasks) && fastResponses++ < fastResponsesMax;
      if (!isFast && hasTasks) fastResponses = 0;
      const { memberEpoch } = response;
      const quickMs = options.hasAllWork() ? quickHeartbeatMs.withAllWork : quickHeartbeatMs.other;
      const heartbeatIntervalMs = Math.min(
        response.heartbeatIntervalMs,
        options.hasQuickFailover ? quickMs : Number.POSITIVE_INFINITY,
      );
      return {
        memberEpoch,
        heartbeatIntervalMs:
          isFast || (hasTasks && session?.isFinishing) ? Math.min(fastMs, heartbeatIntervalMs) : heartbeatIntervalMs,
        assignment: assignment && (async () => assignment),
      };
    },
  });
}

function message(
  options: StreamsMembershipOptions,
  { memberId, epoch, isJoining, owned }: HeartbeatMemberState<AssignedTask>,
  endpointsEpoch: number,
) {
  const { applicationId, processId, rebalanceTimeoutMs, graph, endpoint, mustStopAll } = options;
  const ownedAs = (role: TaskRole): StreamsGroupHeartbeatRequestTaskIds[] | null => {
    if (isJoining) return [];
    return owned && bySubtopology(owned.filter((task) => task.role === role));
  };
  return {
    groupId: applicationId,
    memberId,
    memberEpoch: epoch,
    endpointInformationEpoch: endpointsEpoch,
    ...(isJoining
      ? {
          topology: { epoch: 0, subtopologies: [...graph] },
          rebalanceTimeoutMs,
          processId,
          userEndpoint: endpoint ?? null,
        }
      : {}),
    activeTasks: ownedAs("active"),
    standbyTasks: ownedAs("standby"),
    // Brokers do not assign warm-up tasks to streams groups yet.
    warmupTasks: isJoining || owned !== null ? [] : null,
    shutdownApplication: mustStopAll(),
  };
}

interface TaggedState {
  readonly isStalled: boolean;
  readonly stoppedWriter: string | undefined;
  readonly hasShortSession: boolean;
}

function tagsOf(
  { description }: StreamsMembershipOptions,
  { isStalled, stoppedWriter, hasShortSession }: TaggedState,
): { key: string; value: string }[] {
  return [
    ...(description === undefined ? [] : [{ key: descriptionTagKey, value: description }]),
    ...(hasShortSession ? [shortSessionTag] : []),
    ...(isStalled ? [stalledMemberTag] : []),
    ...(stoppedWriter === undefined ? [] : [{ key: stoppedWriterTagKey, value: stoppedWriter }]),
  ];
}

function bySubtopology(tasks: readonly AssignedTask[]): StreamsGroupHeartbeatRequestTaskIds[] {
  const grouped = Map.groupBy(tasks, ({ subtopologyId }) => subtopologyId);
  return Array.from(grouped, ([subtopologyId, ofOne]) => ({
    subtopologyId,
    partitions: ofOne.map(({ partition }) => partition),
  }));
}

/** Returns null if the assignment has not changed. */
function assignmentOf({
  activeTasks,
  standbyTasks,
  warmupTasks,
}: StreamsGroupHeartbeatResponse): readonly AssignedTask[] | null {
  if (activeTasks === null && standbyTasks === null && warmupTasks === null) return null;
  return tasksFromIdLists({ activeTasks, standbyTasks, warmupTasks });
}
