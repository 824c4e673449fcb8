/** ListGroups: lists the groups of a partition, optionally filtered by state and type, ignoring case. */
import { errorCode } from "@samsa/protocol";
import type { ListGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import type { ListGroupsResponseListedGroup } from "@samsa/protocol/messages/list-groups-response";
import type { GroupRecord } from "../groups/group-record.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import type { GroupCoordinatorState } from "./group-state.ts";

export interface ListedGroups {
  readonly errorCode: number;
  readonly groups: readonly ListGroupsResponseListedGroup[];
}

export const listGroups: CoordinatorOperation<GroupCoordinatorState, GroupRecord, ListGroupsRequest, ListedGroups> = {
  handle(state, { statesFilter, typesFilter }) {
    const [isInState, isOfType] = [filterOf(statesFilter), filterOf(typesFilter)];
    const groups = [...state.groups.values()]
      .filter(({ stateName, type }) => isInState(stateName) && isOfType(type))
      .map(({ id, protocolType, stateName, type }) => ({
        groupId: id,
        protocolType,
        groupState: stateName,
        groupType: type,
      }));
    return { records: [], response: { errorCode: errorCode.NONE, groups } };
  },
  refuse: (_request, error) => ({ errorCode: error, groups: [] }),
};

function filterOf(names: readonly string[]): (name: string) => boolean {
  const requested = new Set(names.map((name) => name.toLowerCase()));
  return (name) => requested.size === 0 || requested.has(name.toLowerCase());
}
