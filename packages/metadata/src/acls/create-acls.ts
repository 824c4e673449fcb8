/** CreateAcls: adds ACLs. Those that exist already are left unchanged. */
import { errorCode, randomUuid } from "@samsa/protocol";
import {
  aclAllOperationsCode,
  aclAnyCode,
  aclClusterResourceName,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import type { CreateAclsRequest, CreateAclsRequestAclCreation } from "@samsa/protocol/messages/create-acls-request";
import type { CreateAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import { readAuthorizerSettings } from "../configuration/authorizer-settings.ts";
import { cidrAclMetadataLevel } from "../features/feature-levels.ts";
import type { Acl } from "../image/acl-index.ts";
import { metadataVersionFeature } from "../image/features-image.ts";
import {
  type ApiError,
  type ControllerOperation,
  type ControllerState,
  recordsPerRequestMax,
  recordsTooLargeError,
} from "../operation/control-operation.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { addressRangeError, isAddressRange } from "./address-range.ts";
import { normalizeHostAddress } from "./host-address.ts";

export const securityDisabledError: ApiError = {
  code: errorCode.SECURITY_DISABLED,
  message: "No Authorizer is configured.",
};

const resourceTypes: ReadonlySet<number> = new Set(Object.values(aclResourceType));
const operations: ReadonlySet<number> = new Set([aclAllOperationsCode, ...Object.values(aclOperation)]);

export const createAcls: ControllerOperation<CreateAclsRequest, CreateAclsResponse> = {
  handle(state, request) {
    if (readAuthorizerSettings(state.config.staticProperties) === undefined)
      return { records: [], response: refuse(request, securityDisabledError) };
    const metadataVersion = state.image.features.level(metadataVersionFeature);
    const errors = request.creations.map((creation) => creationError(creation, metadataVersion));
    const requested = request.creations.filter((_, index) => errors[index] === undefined).map(aclOf);
    const existing = state.image.security.acls;
    const created = new Map(requested.filter((acl) => !existing.has(acl)).map((acl) => [JSON.stringify(acl), acl]));
    if (created.size > recordsPerRequestMax) return { records: [], response: refuse(request, recordsTooLargeError) };
    return {
      records: [...created.values()].map((acl) => aclRecord(state, acl)),
      response: { throttleTimeMs: 0, results: errors.map(result) },
    };
  },
  refuse,
};

function refuse(request: CreateAclsRequest, error: ApiError): CreateAclsResponse {
  return { throttleTimeMs: 0, results: request.creations.map(() => result(error)) };
}

function result(error: ApiError | undefined) {
  return { errorCode: error?.code ?? errorCode.NONE, errorMessage: error?.message ?? "" };
}

function aclOf({ resourcePatternType, ...creation }: CreateAclsRequestAclCreation): Acl {
  return { ...creation, patternType: resourcePatternType, host: normalizeHostAddress(creation.host) };
}

function aclRecord({ image, random }: ControllerState, acl: Acl): MetadataRecord {
  let id = randomUuid(random.bytes(16));
  while (image.security.accessControlEntries.has(id)) id = randomUuid(random.bytes(16));
  return { type: "AccessControlEntryRecord", version: 0, message: { id, ...acl } };
}

/** Checks in Kafka's order. */
function creationError(creation: CreateAclsRequestAclCreation, metadataVersion: number): ApiError | undefined {
  const problem = creationProblem(creation);
  if (problem === undefined && isAddressRange(creation.host) && metadataVersion < cidrAclMetadataLevel) {
    // Older brokers would take the range for a host name.
    const reason = "CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.";
    return { code: errorCode.UNSUPPORTED_VERSION, message: reason };
  }
  const message = problem ?? addressRangeError(creation.host);
  return message === undefined ? undefined : { code: errorCode.INVALID_REQUEST, message };
}

function creationProblem(creation: CreateAclsRequestAclCreation): string | undefined {
  const { resourceType, resourceName, resourcePatternType: patternType, principal } = creation;
  if (resourceType === aclResourceType.CLUSTER && resourceName !== aclClusterResourceName)
    return `The only valid name for the CLUSTER resource is ${aclClusterResourceName}`;
  if (resourceName === "") return "Invalid empty resource name";
  if (!resourceTypes.has(resourceType)) return `Invalid resourceType ${nameOf(resourceType)}`;
  if (patternType !== aclPatternType.LITERAL && patternType !== aclPatternType.PREFIXED)
    return `Invalid patternType ${patternType === aclPatternType.MATCH ? "MATCH" : nameOf(patternType)}`;
  if (!operations.has(creation.operation)) return `Invalid operation ${nameOf(creation.operation)}`;
  if (creation.permissionType !== aclPermissionType.DENY && creation.permissionType !== aclPermissionType.ALLOW)
    return `Invalid permissionType ${nameOf(creation.permissionType)}`;
  if (principal.includes(":")) return undefined;
  return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`;
}

function nameOf(code: number): string {
  return code === aclAnyCode ? "ANY" : "UNKNOWN";
}
