/** Creates, describes and deletes ACLs. */
import { createAclsRequest } from "@samsa/protocol/messages/create-acls-request";
import { createAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import { deleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import { deleteAclsResponse } from "@samsa/protocol/messages/delete-acls-response";
import { describeAclsRequest } from "@samsa/protocol/messages/describe-acls-request";
import { describeAclsResponse } from "@samsa/protocol/messages/describe-acls-response";
import type { AclAdministration, AclFilter } from "../api/admin.ts";
import { check, checkEnum, checkList } from "../common/arguments.ts";
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from "../common/constants.ts";
import { checkResponses } from "../common/translated-errors.ts";
import type { Session } from "../connection/session.ts";

const createApi = { request: createAclsRequest, response: createAclsResponse };
const describeApi = { request: describeAclsRequest, response: describeAclsResponse };
const deleteApi = { request: deleteAclsRequest, response: deleteAclsResponse };

function checkAcl(acl: AclFilter, { isFilter }: { readonly isFilter: boolean }): void {
  for (const name of ["principal", "host", "resourceName"] as const)
    check(typeof acl[name] === "string" || (isFilter && acl[name] === undefined), `${name} of an ACL must be a string`);
  checkEnum(acl.operation, "operation", AclOperationTypes);
  checkEnum(acl.permissionType, "permissionType", AclPermissionTypes);
  checkEnum(acl.resourceType, "resourceType", AclResourceTypes);
  checkEnum(acl.resourcePatternType, "resourcePatternType", ResourcePatternTypes);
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
export function aclAdministration(session: Session): AclAdministration {
  const target = "controller";
  return {
    async createAcls({ acl }) {
      checkList(acl, "acl", { mayBeEmpty: false });
      for (const entry of acl) checkAcl(entry, { isFilter: false });
      const message = () => ({ creations: acl });
      const { results } = await session.request({
        target,
        api: createApi,
        message,
        statuses: (response) => response.results,
      });
      checkResponses(results, "creating ACLs");
      return true;
    },

    async describeAcls(filter) {
      const message = filterOf(filter);
      const response = await session.request({ target, api: describeApi, message: () => message });
      checkResponses([response], "describing ACLs");
      return { resources: response.resources.map(withPatternType) } as never;
    },

    async deleteAcls({ filters }) {
      checkList(filters, "filters", { mayBeEmpty: false });
      const message = { filters: filters.map(filterOf) };
      const { filterResults } = await session.request({
        target,
        api: deleteApi,
        message: () => message,
        statuses: (response) => response.filterResults,
      });
      checkResponses([...filterResults, ...filterResults.flatMap(({ matchingAcls }) => matchingAcls)], "deleting ACLs");
      return {
        filterResponses: filterResults.map((each) => ({
          ...each,
          matchingAcls: each.matchingAcls.map(withPatternType),
        })),
      } as never;
    },
  };
}
