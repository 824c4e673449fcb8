/** Lists, describes and deletes groups. */
import { errorCode } from "@samsa/protocol";
import { deleteGroupsRequest } from "@samsa/protocol/messages/delete-groups-request";
import { deleteGroupsResponse } from "@samsa/protocol/messages/delete-groups-response";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { listGroupsResponse } from "@samsa/protocol/messages/list-groups-response";
import type { GroupAdministration } from "../api/admin.ts";
import { KafkaJSDeleteGroupsError } from "../api/errors.ts";
import { checkArgument, checkListArgument } from "../common/arguments.ts";
import { protocolErrorFromResponse, throwFirstResponseError } from "../common/translated-errors.ts";
import { describeGroup } from "../connection/describe-group.ts";
import type { ClientSession } from "../connection/session.ts";

const listApi = { request: listGroupsRequest, response: listGroupsResponse };
const deleteApi = { request: deleteGroupsRequest, response: deleteGroupsResponse };

export function createGroupAdministration(session: ClientSession): GroupAdministration {
  return {
    async listGroups() {
      const brokers = await session.call(async (cluster, deadline) => {
        await cluster.persist("listing the brokers", deadline, () => cluster.refreshIfOld(deadline));
        return [...cluster.metadata.brokers.keys()];
      });
      const responses = await Promise.all(
        brokers.map((broker) =>
          session.request({ target: { broker }, api: listApi, message: () => ({}), statuses: (whole) => [whole] }),
        ),
      );
      throwFirstResponseError(responses, "listing groups");
      return {
        groups: responses.flatMap(({ groups }) =>
          groups.map(({ groupId, protocolType }) => ({ groupId, protocolType })),
        ),
      };
    },

    describeGroups: async (groupIds) => ({
      groups: await Promise.all(groupIds.map((groupId) => describeGroup(session, groupId))),
    }),

    async deleteGroups(groupIds) {
      checkListArgument(groupIds, "groupIds");
      checkArgument(
        groupIds.every((groupId) => typeof groupId === "string"),
        "each of groupIds must be a string",
      );
      const deleting = groupIds.map((group) =>
        session.request({
          target: { group },
          api: deleteApi,
          message: () => ({ groupsNames: [group] }),
          statuses: ({ results }) => results,
        }),
      );
      const results = (await Promise.all(deleting)).flatMap((response) => response.results);
      const failed = results
        .filter((each) => each.errorCode !== errorCode.NONE)
        .map((each) => ({
          groupId: each.groupId,
          errorCode: each.errorCode,
          error: protocolErrorFromResponse(each, `deleting group ${each.groupId}`),
        }));
      if (failed.length > 0)
        throw new KafkaJSDeleteGroupsError(failed.map(({ error }) => error.message).join("; "), failed);
      return results.map((each) => ({ groupId: each.groupId, errorCode: each.errorCode }));
    },
  };
}
