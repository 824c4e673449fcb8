/** Describes the requests that change ACLs, users, delegation tokens and quotas. */

import { delegationTokenSecretKey, findDelegationTokenByHmac } from "@samsa/metadata";
import type { Acl } from "@samsa/metadata/image";
import type { Encodable } from "@samsa/protocol";
import {
  aclAllOperationsCode,
  aclAnyCode,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import type { AlterClientQuotasRequest } from "@samsa/protocol/messages/alter-client-quotas-request";
import type { AlterClientQuotasResponse } from "@samsa/protocol/messages/alter-client-quotas-response";
import type { AlterUserScramCredentialsRequest } from "@samsa/protocol/messages/alter-user-scram-credentials-request";
import type { AlterUserScramCredentialsResponse } from "@samsa/protocol/messages/alter-user-scram-credentials-response";
import type { CreateAclsRequest } from "@samsa/protocol/messages/create-acls-request";
import type { CreateAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import type { CreateDelegationTokenResponse } from "@samsa/protocol/messages/create-delegation-token-response";
import type { DeleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import type { DeleteAclsResponse } from "@samsa/protocol/messages/delete-acls-response";
import { nameOfCode } from "../authorization/audit-log.ts";
import type { RequestedChange } from "./audit-trail.ts";
import { type ChangeContext, type ChangeDescribers, codesByKey, type ItemResult } from "./describe-changes.ts";

export const accessChanges: ChangeDescribers = {
  CREATE_ACLS: (request: CreateAclsRequest, response: Encodable<CreateAclsResponse>) =>
    request.creations.map((acl, index) =>
      describeAcl({ ...acl, patternType: acl.resourcePatternType }, response.results?.[index]?.errorCode),
    ),
  DELETE_ACLS: (request: DeleteAclsRequest, response: Encodable<DeleteAclsResponse>) =>
    request.filters.flatMap((filter, index) => {
      const { errorCode: code, matchingAcls = [] } = response.filterResults?.[index] ?? {};
      if (!code) return matchingAcls.map((acl) => describeAcl(acl, acl.errorCode));
      const names = {
        resourceName: filter.resourceNameFilter ?? "ANY",
        principal: filter.principalFilter ?? "ANY",
        host: filter.hostFilter ?? "ANY",
      };
      return describeAcl(
        { ...filter, ...names, resourceType: filter.resourceTypeFilter, patternType: filter.patternTypeFilter },
        code,
      );
    }),
  ALTER_USER_SCRAM_CREDENTIALS(
    request: AlterUserScramCredentialsRequest,
    response: Encodable<AlterUserScramCredentialsResponse>,
  ) {
    const codes = codesByKey(response.results, ({ user }) => user);
    const describe =
      (action: string) =>
      ({ name, mechanism }: { readonly name: string; readonly mechanism: number }): RequestedChange => ({
        subject: `user:${name}`,
        code: codes.get(name),
        details: `${action} ${nameOfCode({ "SCRAM-SHA-256": 1, "SCRAM-SHA-512": 2 }, mechanism)}`,
      });
    return [...request.upsertions.map(describe("set")), ...request.deletions.map(describe("remove"))];
  },
  ALTER_CLIENT_QUOTAS(request: AlterClientQuotasRequest, response: Encodable<AlterClientQuotasResponse>) {
    const subjectOf = ({ entity = [] }: Encodable<AlterClientQuotasRequest["entries"][number]>): string =>
      entity
        .map(({ entityType, entityName }) => `${entityType}:${entityName ?? "default"}`)
        .toSorted()
        .join();
    const codes = codesByKey(response.entries, (entry) => subjectOf(entry));
    return request.entries.map((entry) => ({
      subject: subjectOf(entry),
      code: codes.get(subjectOf(entry)),
      details: entry.ops.map(({ key, value, remove }) => (remove ? `${key} removed` : `${key}=${value}`)).join(", "),
    }));
  },
  CREATE_DELEGATION_TOKEN: (
    _,
    { errorCode: code, tokenId, principalName }: Encodable<CreateDelegationTokenResponse>,
  ) => [
    {
      subject: `delegation-token:${tokenId || "unknown"}`,
      code,
      details: principalName ? `owner=${principalName}` : "",
    },
  ],
  RENEW_DELEGATION_TOKEN: describeToken,
  EXPIRE_DELEGATION_TOKEN: describeToken,
};

function describeAcl(acl: Encodable<Acl>, code: number | undefined): RequestedChange {
  const name = (codes: Readonly<Record<string, number>>, value = 0): string =>
    nameOfCode({ ...codes, ANY: aclAnyCode }, value);
  const operation = name({ ...aclOperation, ALL: aclAllOperationsCode }, acl.operation);
  return {
    subject: `${name(aclResourceType, acl.resourceType).toLowerCase().replace("_", "-")}:${acl.resourceName}`,
    code,
    details: `${name(aclPermissionType, acl.permissionType)} ${acl.principal} from ${acl.host} to ${operation} (${name(aclPatternType, acl.patternType)})`,
  };
}

/** The request names the token by its secret. */
function describeToken(
  { hmac }: { readonly hmac: Buffer },
  { errorCode: code }: ItemResult,
  { image, services }: ChangeContext,
): RequestedChange[] {
  const secretKey = delegationTokenSecretKey(services.configuration.current) ?? "";
  const token = findDelegationTokenByHmac(image.security.delegationTokens.values(), secretKey, hmac);
  return [{ subject: `delegation-token:${token?.tokenId ?? "unknown"}`, code }];
}
