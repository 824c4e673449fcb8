/** DeleteAcls: deletes every ACL that matches one of the filters. A filter that matches too many deletes none. */
import { errorCode } from "@samsa/protocol";
import {
  aclAllOperationsCode,
  aclAnyCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import type { DeleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import type {
  DeleteAclsResponse,
  DeleteAclsResponseDeleteAclsFilterResult,
} from "@samsa/protocol/messages/delete-acls-response";
import { readAuthorizerSettings } from "../configuration/authorizer-settings.ts";
import { type ApiError, type ControllerOperation, recordsPerRequestMax } from "../operation/control-operation.ts";
import { type AclFilter, matchesAclFilter } from "./acl-filter.ts";
import { securityDisabledError } from "./create-acls.ts";

export const deleteAcls: ControllerOperation<DeleteAclsRequest, DeleteAclsResponse> = {
  handle(state, request) {
    if (readAuthorizerSettings(state.config.staticProperties) === undefined)
      return { records: [], response: refuse(request, securityDisabledError) };
    const acls = [...state.image.security.accessControlEntries.values()];
    const deleted = new Set<string>();
    const filterResults = request.filters.map((filter) => {
      const problem = filterProblem(filter);
      if (problem !== undefined) return refusal({ code: errorCode.INVALID_REQUEST, message: problem });
      const meant = acls.filter((acl) => matchesAclFilter(filter, acl));
      const more = meant.filter(({ id }) => !deleted.has(id));
      if (deleted.size + more.length > recordsPerRequestMax)
        return refusal({ code: errorCode.INVALID_REQUEST, message: tooMany });
      for (const { id } of more) deleted.add(id);
      const matchingAcls = meant.map(({ id: _, ...acl }) => ({ errorCode: 0, errorMessage: null, ...acl }));
      return { errorCode: errorCode.NONE, errorMessage: null, matchingAcls };
    });
    return {
      records: [...deleted].map((id) => ({ type: "RemoveAccessControlEntryRecord", version: 0, message: { id } })),
      response: { throttleTimeMs: 0, filterResults },
    };
  },
  refuse,
};

const tooMany = `Cannot remove more than ${recordsPerRequestMax} acls in a single delete operation.`;

function refuse(request: DeleteAclsRequest, error: ApiError): DeleteAclsResponse {
  return { throttleTimeMs: 0, filterResults: request.filters.map(() => refusal(error)) };
}

function refusal({ code, message }: ApiError): DeleteAclsResponseDeleteAclsFilterResult {
  return { errorCode: code, errorMessage: message, matchingAcls: [] };
}

const knownResourceTypes: ReadonlySet<number> = new Set([aclAnyCode, ...Object.values(aclResourceType)]);
const knownPatternTypes: ReadonlySet<number> = new Set([aclAnyCode, ...Object.values(aclPatternType)]);
const knownOperations: ReadonlySet<number> = new Set([
  aclAnyCode,
  aclAllOperationsCode,
  ...Object.values(aclOperation),
]);
const knownPermissions: ReadonlySet<number> = new Set([aclAnyCode, ...Object.values(aclPermissionType)]);

/** Returns why the filter is invalid, or undefined if it is valid. */
function filterProblem(filter: AclFilter): string | undefined {
  const isResourceKnown =
    knownResourceTypes.has(filter.resourceTypeFilter) && knownPatternTypes.has(filter.patternTypeFilter);
  if (!isResourceKnown) return "Unknown patternFilter.";
  const isEntryKnown = knownOperations.has(filter.operation) && knownPermissions.has(filter.permissionType);
  return isEntryKnown ? undefined : "Unknown entryFilter.";
}
