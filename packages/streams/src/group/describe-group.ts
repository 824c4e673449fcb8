/** The broker's description of a streams group: its topology, its members, and the tasks assigned to each. */
import { type Kafka, KafkaError } from "@samsa/client";
import type { Deadline } from "@samsa/client/internals";
import { errorCode, type WithDescription, withDescriptionField } from "@samsa/protocol";
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import {
  type StreamsGroupDescribeResponseDescribedGroup,
  streamsGroupDescribeResponse,
} from "@samsa/protocol/messages/streams-group-describe-response";
import { type AssignedTask, type TaskIdLists, tasksFromIdLists } from "./assigned-task.ts";

const api = { request: streamsGroupDescribeRequest, response: withDescriptionField(streamsGroupDescribeResponse) };

/** Returns undefined if there is no streams group of that name. */
export async function describeStreamsGroup(
  kafka: Kafka,
  groupId: string,
  deadline: Deadline,
): Promise<WithDescription<StreamsGroupDescribeResponseDescribedGroup> | undefined> {
  const target = { group: groupId };
  const message = { groupIds: [groupId], includeAuthorizedOperations: false };
  return kafka.cluster.persist(
    `describing the group ${groupId}`,
    deadline,
    async () => {
      const response = await kafka.cluster.send(target, api, () => message, { deadline });
      const [group] = response.groups;
      // The group does not exist yet, or has another type. In that case joining it returns the more specific error.
      if (group === undefined || group.errorCode === errorCode.GROUP_ID_NOT_FOUND) return undefined;
      if (group.errorCode !== errorCode.NONE)
        throw KafkaError.ofCode(group.errorCode, `describing the group ${groupId}`, group.errorMessage, {
          group: "DESCRIBE on the group",
          topic: "DESCRIBE on each of its topics",
        });
      return { ...group, description: response.description };
    },
    target,
  );
}

/**
 * Returns the tasks that a member will have when others have given them up; undefined if the group has not assigned
 * them yet.
 */
export async function fetchTargetTasks(
  kafka: Kafka,
  { groupId, memberId }: { readonly groupId: string; readonly memberId: string },
  deadline: Deadline,
): Promise<readonly AssignedTask[] | undefined> {
  const group = await describeStreamsGroup(kafka, groupId, deadline);
  if (group === undefined || group.assignmentEpoch < group.groupEpoch) return undefined;
  const target: TaskIdLists | undefined = group.members.find(
    (member) => member.memberId === memberId,
  )?.targetAssignment;
  return target && tasksFromIdLists(target);
}

/**
 * Names another instance that has one of the wanted tasks, by its endpoint if it has one. Returns undefined if there is
 * none, as during a rebalance.
 */
export async function fetchOtherOwner(
  kafka: Kafka,
  { groupId, processId }: { readonly groupId: string; readonly processId: string },
  isWanted: (task: AssignedTask) => boolean,
  deadline: Deadline,
): Promise<string | undefined> {
  const group = await describeStreamsGroup(kafka, groupId, deadline);
  const owner = group?.members.find(
    (member) =>
      member.processId !== processId &&
      tasksFromIdLists(member.assignment).some((task) => task.role === "active" && isWanted(task)),
  );
  if (owner === undefined) return undefined;
  const { userEndpoint, clientHost } = owner;
  if (userEndpoint == null) return `the instance ${owner.processId} on ${clientHost.replace(/^\//, "")}`;
  return `the instance at ${userEndpoint.host}:${userEndpoint.port}`;
}
