/** Converts the options of `samsa acls`, which are those of Kafka's tool, to ACLs. */

import type { Admin } from "@samsa/client";
import { ownerMarkerPrefix } from "@samsa/client/internals";
import {
  type AclOperation,
  aclClusterResourceName,
  aclOperation,
  aclOperationsByResourceType,
} from "@samsa/protocol/acl-codes";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";

export type Acl = Awaited<ReturnType<Admin["acls"]["list"]>>[number];
export type ResourceType = Acl["resourceType"];
type Operation = Acl["operation"];

export interface AclResource {
  readonly resourceType: ResourceType;
  readonly resourceName: string;
}

export interface AclResourceOptions {
  readonly topic?: readonly string[];
  readonly group?: readonly string[];
  readonly cluster?: true;
  readonly transactionalId?: readonly string[];
  readonly delegationToken?: readonly string[];
  readonly userPrincipal?: readonly string[];
}

export interface AclOptions extends AclResourceOptions {
  readonly allowPrincipal?: readonly string[];
  readonly denyPrincipal?: readonly string[];
  readonly allowHost?: readonly string[];
  readonly denyHost?: readonly string[];
  readonly operation?: readonly string[];
  readonly producer?: true;
  readonly consumer?: true;
  readonly idempotent?: true;
  readonly owner?: readonly string[];
}

/** An ACL without its resource. */
export type AclEntry = Pick<Acl, "principal" | "host" | "operation" | "permissionType">;
export type AclBinding = AclResource & AclEntry;

export interface OwnerOptions extends AclOptions {
  readonly resourcePatternType?: "literal" | "prefixed" | "any" | "match";
}

/** Adds the resources of `--owner`: the topics, groups and transactional ids that have its prefixes. */
export function expandOwnerOption<Options extends OwnerOptions>(options: Options): Options {
  const { owner, resourcePatternType = "prefixed" } = options;
  if (owner === undefined) return options;
  const hasOperations = (options.operation ?? options.producer ?? options.consumer) !== undefined;
  if (hasOperations || aclResourcesFromOptions(options).length > 0 || resourcePatternType !== "prefixed")
    throw new StartError("--owner implies the resources and the operations. Use a second command for other ACLs.");
  if (options.allowPrincipal === undefined || options.denyPrincipal !== undefined)
    throw new StartError("--owner requires --allow User:name, and cannot be combined with --deny.");
  const invalid = owner.find((prefix) => !/^[\w.-]+$/.test(prefix.trim()));
  if (invalid !== undefined)
    throw new StartError(`--owner needs the start of topic names, such as "shop.", but got "${invalid}".`);
  return { ...options, topic: owner, group: owner, transactionalId: owner, resourcePatternType };
}

export function aclResourcesFromOptions(options: AclResourceOptions): AclResource[] {
  const named = (resourceType: ResourceType, names: readonly string[] = []) =>
    names.map((name) => ({ resourceType, resourceName: name.trim() }));
  return [
    ...named("TOPIC", options.topic),
    ...named("GROUP", options.group),
    ...named("TRANSACTIONAL_ID", options.transactionalId),
    ...named("DELEGATION_TOKEN", options.delegationToken),
    ...named("USER", options.userPrincipal),
    ...(options.cluster === true ? named("CLUSTER", [aclClusterResourceName]) : []),
  ];
}

/** Returns an empty list if no principal is named. Throws `StartError` if options contradict each other. */
export function aclBindingsFromOptions(options: AclOptions): AclBinding[] {
  const resources = aclResourcesFromOptions(options);
  if (resources.length === 0 && options.idempotent !== true)
    throw new StartError(
      "Specify a resource: --topic, --group, --cluster, --transactional-id, --delegation-token or --user-principal.",
    );
  if (options.producer !== true && options.consumer !== true) {
    if (options.idempotent === true) throw new StartError("--idempotent requires --producer.");
    const markers = aclResourcesFromOptions({
      topic: (options.owner ?? []).map((prefix) => ownerMarkerPrefix + prefix.trim()),
    });
    return [
      ...rules(resources, (options.operation ?? ["ALL"]).map(parseAclOperation), options),
      ...rules(markers, ["ALTER"], options),
    ];
  }
  checkOptions(options);
  const roles = [
    ...(options.producer === true ? [producer(resources, options)] : []),
    ...(options.consumer === true ? [consumer(resources)] : []),
  ];
  const all = roles.flat().flatMap(([resource, operations]) => rules([resource], operations, options));
  return [...new Map(all.map((rule) => [JSON.stringify(rule), rule])).values()];
}

type Granted = readonly [AclResource, readonly Operation[]];

function producer(resources: readonly AclResource[], { idempotent }: AclOptions): Granted[] {
  const granted = resources.flatMap((resource): Granted[] => {
    if (resource.resourceType === "TOPIC") return [[resource, ["WRITE", "DESCRIBE", "CREATE"]]];
    return resource.resourceType === "TRANSACTIONAL_ID" ? [[resource, ["WRITE", "DESCRIBE"]]] : [];
  });
  if (idempotent === true)
    granted.push([{ resourceType: "CLUSTER", resourceName: aclClusterResourceName }, ["IDEMPOTENT_WRITE"]]);
  return granted;
}

function consumer(resources: readonly AclResource[]): Granted[] {
  return resources.flatMap((resource): Granted[] => {
    if (resource.resourceType === "TOPIC") return [[resource, ["READ", "DESCRIBE"]]];
    return resource.resourceType === "GROUP" ? [[resource, ["READ"]]] : [];
  });
}

function checkOptions(options: AclOptions): void {
  const role = options.producer === true ? "--producer" : "--consumer";
  if (options.operation !== undefined)
    throw new StartError(`${role} implies the operations; it cannot be combined with --operation.`);
  if (options.denyPrincipal !== undefined || options.denyHost !== undefined)
    throw new StartError(`${role} creates only ALLOW ACLs; it cannot be combined with --deny.`);
  if (options.topic === undefined) throw new StartError(`${role} requires --topic.`);
  if (options.consumer === true && options.group === undefined) throw new StartError("--consumer requires --group.");
}

function rules(resources: readonly AclResource[], operations: readonly Operation[], options: AclOptions): AclBinding[] {
  const entries = [
    ...entriesOf("ALLOW", operations, options.allowPrincipal, options.allowHost),
    ...entriesOf("DENY", operations, options.denyPrincipal, options.denyHost),
  ];
  for (const { resourceType } of resources) {
    const supported = aclOperationsByResourceType[resourceType];
    const unsupported = operations.find((operation) => operation !== "ALL" && !supported.includes(operation));
    if (unsupported !== undefined)
      throw new StartError(
        `${resourceType} does not support the operation ${unsupported}; expected one of: ALL, ${supported.join(", ")}`,
      );
  }
  return resources.flatMap((resource) => entries.map((entry) => ({ ...resource, ...entry })));
}

function entriesOf(
  permissionType: AclEntry["permissionType"],
  operations: readonly Operation[],
  principals: readonly string[] = [],
  hosts: readonly string[] = ["*"],
): AclEntry[] {
  return principals.flatMap((principal) =>
    operations.flatMap((operation) =>
      hosts.map((host) => ({ principal: parsePrincipal(principal), host: host.trim(), operation, permissionType })),
    ),
  );
}

export function parsePrincipal(text: string): string {
  const principal = text.trim();
  if (!/^[^:]+:./s.test(principal))
    throw new StartError(`${text} is not a principal: expected User:${principal || "name"}`);
  return principal;
}

const operationNames = ["ALL", ...(Object.keys(aclOperation) as AclOperation[])] as const;

/** Also accepts the spelling of Kafka's tool: DescribeConfigs. */
export function parseAclOperation(text: string): Operation {
  const plain = (name: string) => name.replace(/[-_ ]/g, "").toUpperCase();
  const operation = operationNames.find((name) => plain(name) === plain(text));
  if (operation !== undefined) return operation;
  const nearest = findMostSimilarName(text.toUpperCase(), operationNames);
  const hint = nearest === undefined ? `expected one of: ${operationNames.join(", ")}` : `did you mean ${nearest}?`;
  throw new StartError(`Unknown operation ${text}; ${hint}`);
}
