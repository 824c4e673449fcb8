/** What ConsumerGroupDescribe, StreamsGroupDescribe and ShareGroupDescribe have in common, for one group. */
import { errorCode } from "@samsa/protocol";
import type { GroupCoordinatorState } from "../group-coordinator/group-state.ts";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { type ApiError, isApiError } from "./api-error.ts";
import type { CoordinatedGroup } from "./group.ts";
import { findGroupOrError, type GroupConstructor } from "./group-lookup.ts";
import type { GroupRecord } from "./group-record.ts";

export interface GroupDescription {
  errorCode: number;
  errorMessage: string | null;
  groupId: string;
  groupState: string;
  groupEpoch: number;
  assignmentEpoch: number;
  authorizedOperations: number;
}

interface GroupWithEpochs extends CoordinatedGroup {
  readonly epoch: number;
  readonly target: { readonly epoch: number };
}

/** The broker fills in the operations that the client is authorized for. */
const unknownOperations = -(2 ** 31);

/** `nothing`: the details for an error response. */
export function describeGroupsOperation<Kind extends GroupWithEpochs, Details extends object>(
  kind: GroupConstructor<Kind>,
  type: Kind["type"],
  nothing: NoInfer<Details>,
  detailsOf: (group: Kind, state: GroupCoordinatorState) => Details,
): CoordinatorOperation<GroupCoordinatorState, GroupRecord, string, GroupDescription & NoInfer<Details>> {
  const refused = (groupId: string, { code, message }: ApiError): GroupDescription & Details => ({
    errorCode: code,
    errorMessage: message,
    groupId,
    groupState: "",
    groupEpoch: 0,
    assignmentEpoch: 0,
    ...nothing,
    authorizedOperations: unknownOperations,
  });
  return {
    handle(state, groupId) {
      const group = findGroupOrError(state, groupId, kind, type);
      if (isApiError(group)) return { records: [], response: refused(groupId, group) };
      const response = {
        errorCode: errorCode.NONE,
        errorMessage: null,
        groupId,
        groupState: group.stateName,
        groupEpoch: group.epoch,
        assignmentEpoch: group.target.epoch,
        ...detailsOf(group, state),
        authorizedOperations: unknownOperations,
      };
      return { records: [], response };
    },
    refuse: (groupId, code) => refused(groupId, { code, message: null }),
  };
}
