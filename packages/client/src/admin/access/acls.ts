/** `admin.acls`: access control lists, with Kafka's own names. */

import { errorCode } from "@samsa/protocol";
import {
  type AclResourceType,
  aclAnyCode,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from "@samsa/protocol/acl-codes";
import { createAclsRequest } from "@samsa/protocol/messages/create-acls-request";
import { createAclsResponse } from "@samsa/protocol/messages/create-acls-response";
import { deleteAclsRequest } from "@samsa/protocol/messages/delete-acls-request";
import { deleteAclsResponse } from "@samsa/protocol/messages/delete-acls-response";
import { describeAclsRequest } from "@samsa/protocol/messages/describe-acls-request";
import { describeAclsResponse } from "@samsa/protocol/messages/describe-acls-response";
import type { CallOptions } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import {
  type AdminRequestSender,
  errorCodeToOutcome,
  missingResponseItemError,
  type Outcome,
  throwOnErrorCode,
} from "../requests/requests.ts";
import { type AuthorizedOperations, describeAuthorizedOperations } from "./authorized-operations.ts";
import { checkNoUndefinedFields } from "./check-no-undefined-fields.ts";
import { aclOperationCodes, type Operation } from "./operations.ts";

const { MATCH: match, ...patternTypes } = aclPatternType;

/** An access control rule that allows or denies an operation. DENY takes precedence over ALLOW. */
export interface Acl {
  readonly resourceType: AclResourceType;
  /**
   * The name of the resource. `*` stands for all resources of the type, and `kafka-cluster` is the name of the cluster
   * itself.
   */
  readonly resourceName: string;
  /** With `PREFIXED` the rule is for all resources whose names begin with `resourceName`. */
  readonly patternType: Exclude<keyof typeof aclPatternType, "MATCH">;
  /** The user, such as `User:mia`. `User:*` stands for everybody. */
  readonly principal: string;
  /** The IP address of the client. `*` stands for all addresses. */
  readonly host: string;
  readonly operation: "ALL" | Operation;
  readonly permissionType: keyof typeof aclPermissionType;
}

/** The default of `patternType` is LITERAL, that of `host` is `*`, and that of `permissionType` is ALLOW. */
export type AclToCreate = Omit<Acl, "patternType" | "host" | "permissionType"> & Partial<Acl>;

/**
 * An omitted field matches everything. `MATCH` finds all rules that apply to the resource, whatever their pattern type
 * is.
 */
export type AclFilter = Partial<Omit<Acl, "patternType">> & { readonly patternType?: Acl["patternType"] | "MATCH" };

const listApi = { request: describeAclsRequest, response: describeAclsResponse };
/** The brokers' own message has no remedy. */
const rangesNeedUpgrade =
  "An address range needs the feature level of Kafka 4.4. Add an ACL for each address, or raise the level for good with samsa features upgrade --metadata 4.4";

const createApi = { request: createAclsRequest, response: createAclsResponse };
const deleteApi = { request: deleteAclsRequest, response: deleteAclsResponse };

/** `admin.acls`: lists, creates and deletes permissions. */
export class AclsAdmin {
  readonly #requests: AdminRequestSender;

  /** @internal */
  constructor(requests: AdminRequestSender) {
    this.#requests = requests;
  }

  /** Returns the ACLs that match the filter. */
  async list(filter: AclFilter = {}, options: CallOptions = {}): Promise<Acl[]> {
    checkNoUndefinedFields(filter, "an ACL filter");
    const { resources } = await this.#requests.send({
      what: "listing the ACLs",
      target: "any",
      api: listApi,
      deadline: this.#requests.deadline(options),
      message: () => messageOfFilter(filter),
      check: ({ errorCode, errorMessage }) => throwOnErrorCode(errorCode, "DescribeAcls", errorMessage, "DESCRIBE"),
    });
    return resources.flatMap((resource) => resource.acls.map((acl) => aclOf({ ...resource, ...acl })));
  }

  /**
   * Returns the operations that this client itself is authorized for on each topic, whether by ACLs or by other
   * settings of the brokers.
   */
  async authorizedOperations(topics: readonly string[], options: CallOptions = {}): Promise<AuthorizedOperations[]> {
    return describeAuthorizedOperations(this.#requests, topics, this.#requests.deadline(options));
  }

  /** Creates ACLs, with a result for each. */
  async create(acls: readonly AclToCreate[], options: CallOptions = {}): Promise<Outcome<Acl>[]> {
    const whole = acls.map((acl): Acl => {
      checkNoUndefinedFields(acl, "a permission");
      return { patternType: "LITERAL", host: "*", permissionType: "ALLOW", ...acl };
    });
    const { results } = await this.#requests.send({
      what: "creating permissions",
      target: "controller",
      api: createApi,
      deadline: this.#requests.deadline(options),
      message: () => ({
        creations: whole.map(({ resourceName, principal, host, ...acl }) => ({
          resourceName,
          principal,
          host,
          resourceType: codeOf(aclResourceType, acl.resourceType),
          resourcePatternType: codeOf(patternTypes, acl.patternType),
          operation: codeOf(aclOperationCodes, acl.operation),
          permissionType: codeOf(aclPermissionType, acl.permissionType),
        })),
      }),
    });
    return whole.map((acl, index) => {
      const result = results[index] ?? missingResponseItemError;
      const isEarlyRange = result.errorCode === errorCode.UNSUPPORTED_VERSION && acl.host.includes("/");
      const explained = isEarlyRange ? { ...result, errorMessage: rangesNeedUpgrade } : result;
      return errorCodeToOutcome(acl, explained, "creating an ACL", () => ({}), "ALTER");
    });
  }

  /** Deletes all rules that match one of the filters. */
  async delete(
    filters: readonly AclFilter[],
    options: CallOptions = {},
  ): Promise<Outcome<{ readonly filter: AclFilter }, { readonly deleted: readonly Acl[] }>[]> {
    // An empty filter is probably a mistake, and would delete all ACLs.
    for (const filter of filters) {
      checkNoUndefinedFields(filter, "an ACL filter");
      if (Object.keys(filter).length === 0)
        throw new KafkaError(
          "BAD_VALUE",
          "an empty filter would delete all ACLs of the cluster; specify at least one field",
        );
    }
    const { filterResults } = await this.#requests.send({
      what: "deleting permissions",
      target: "controller",
      api: deleteApi,
      deadline: this.#requests.deadline(options),
      message: () => ({ filters: filters.map(messageOfFilter) }),
    });
    return filters.map((filter, index) => {
      const { matchingAcls, ...returned } = filterResults[index] ?? { ...missingResponseItemError, matchingAcls: [] };
      const failed = [returned, ...matchingAcls].find(({ errorCode }) => errorCode !== 0);
      return errorCodeToOutcome(
        { filter },
        failed ?? returned,
        "deleting permissions",
        () => ({
          deleted: matchingAcls.map(aclOf),
        }),
        "ALTER",
      );
    });
  }
}

function messageOfFilter(filter: AclFilter) {
  const { resourceType, patternType, operation, permissionType } = filter;
  return {
    resourceTypeFilter: resourceType === undefined ? aclAnyCode : codeOf(aclResourceType, resourceType),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter:
      patternType === undefined ? aclAnyCode : patternType === "MATCH" ? match : codeOf(patternTypes, patternType),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: operation === undefined ? aclAnyCode : codeOf(aclOperationCodes, operation),
    permissionType: permissionType === undefined ? aclAnyCode : codeOf(aclPermissionType, permissionType),
  };
}

function codeOf<Name extends string>(codes: Readonly<Record<Name, number>>, name: Name): number {
  const code: number | undefined = Object.hasOwn(codes, name) ? codes[name] : undefined;
  if (code === undefined)
    throw new KafkaError("BAD_VALUE", `${name} is unknown; expected one of: ${Object.keys(codes).join(", ")}`);
  return code;
}

interface AclResponse {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

function aclOf({ resourceName, principal, host, ...codes }: AclResponse): Acl {
  return {
    resourceType: nameOf(aclResourceType, codes.resourceType),
    resourceName,
    patternType: nameOf(patternTypes, codes.patternType),
    principal,
    host,
    operation: nameOf(aclOperationCodes, codes.operation),
    permissionType: nameOf(aclPermissionType, codes.permissionType),
  };
}

/** A newer broker may return an unknown code. */
function nameOf<Name extends string>(codes: Readonly<Record<Name, number>>, code: number): Name {
  const names = Object.keys(codes) as Name[];
  return names.find((name) => codes[name] === code) ?? (`UNKNOWN_${code}` as Name);
}
