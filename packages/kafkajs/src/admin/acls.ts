/** Creates, describes and deletes ACLs. */
import { createAclsRequest } from "@samsa/protocol/messages/create-acls-request";
import { createAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import { deleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import { deleteAclsResponse } from "@samsa/protocol/messages/delete-acls-response";
import { describeAclsRequest } from "@samsa/protocol/messages/describe-acls-request";
import { describeAclsResponse } from "@samsa/protocol/messages/describe-acls-response";
import type { AclAdministration, AclFilter } from "../api/admin.ts";
import { checkArgument, checkEnumArgument, checkListArgument } from "../common/arguments.ts";
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from "../common/constants.ts";
import { throwFirstResponseError } from "../common/translated-errors.ts";
import type { ClientSession } from "../connection/session.ts";

const createApi = { request: createAclsRequest, response: createAclsResponse };
const describeApi = { request: describeAclsRequest, response: describeAclsResponse };
const deleteApi = { request: deleteAclsRequest, response: deleteAclsResponse };

function checkAcl(acl: AclFilter, { isFilter }: { readonly isFilter: boolean }): void {
  for (const name of ["principal", "host", "resourceName"] as const)
    checkArgument(
      typeof acl[name] === "string" || (isFilter && acl[name] === undefined),
      `${name} of an ACL must be a string`,
    );
  checkEnumArgument(acl.operation, "operation", AclOperationTypes);
  checkEnumArgument(acl.permissionType, "permissionType", AclPermissionTypes);
  checkEnumArgument(acl.resourceType, "resourceType", AclResourceTypes);
  checkEnumArgument(acl.resourcePatternType, "resourcePatternType", ResourcePatternTypes);
}

function filterOf(filter: AclFilter) {
  checkAcl(filter, { isFilter: true });
  return {
    resourceTypeFilter: filter.resourceType,
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: filter.resourcePatternType,
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: filter.operation,
    permissionType: filter.permissionType,
  };
}

function withPatternType<Resource extends { readonly patternType: number }>({ patternType, ...others }: Resource) {
  return { ...others, resourcePatternType: patternType };
}

/** The declared results have more fields than those of kafkajs, hence the casts. */
export function createAclAdministration(session: ClientSession): AclAdministration {
  const target = "controller";
  return {
    async createAcls({ acl }) {
      checkListArgument(acl, "acl", { mayBeEmpty: false });
      for (const entry of acl) checkAcl(entry, { isFilter: false });
      const message = () => ({ creations: acl });
      const { results } = await session.request({
        target,
        api: createApi,
        message,
        statuses: (response) => response.results,
      });
      throwFirstResponseError(results, "creating ACLs");
      return true;
    },

    async describeAcls(filter) {
      const message = filterOf(filter);
      const response = await session.request({ target, api: describeApi, message: () => message });
      throwFirstResponseError([response], "describing ACLs");
      return { resources: response.resources.map(withPatternType) } as never;
    },

    async deleteAcls({ filters }) {
      checkListArgument(filters, "filters", { mayBeEmpty: false });
      const message = { filters: filters.map(filterOf) };
      const { filterResults } = await session.request({
        target,
        api: deleteApi,
        message: () => message,
        statuses: (response) => response.filterResults,
      });
      throwFirstResponseError(
        [...filterResults, ...filterResults.flatMap(({ matchingAcls }) => matchingAcls)],
        "deleting ACLs",
      );
      return {
        filterResponses: filterResults.map((each) => ({
          ...each,
          matchingAcls: each.matchingAcls.map(withPatternType),
        })),
      } as never;
    },
  };
}
