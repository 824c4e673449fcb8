/**
 * The permission checks of servers that act for a user: console, SQL, registry, Connect and catalog. The brokers decide.
 *
 * Invariant: an operation that a broker does not report as authorized is refused, also for a missing topic.
 */

import { errorCode } from "@samsa/protocol";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import { describeClusterResponse } from "@samsa/protocol/messages/describe-cluster-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { Deadline } from "../../cluster/deadline.ts";
import type { Kafka } from "../../kafka.ts";
import { AdminRequestSender } from "../requests/requests.ts";
import { requestTopicOperations } from "./authorized-operations.ts";
import { decodeAuthorizedOperations, type Operation } from "./operations.ts";

export interface TopicPermission {
  readonly name: string;
  readonly operation: Operation;
}

interface TopicOperations {
  readonly exists: boolean;
  readonly operations: ReadonlySet<Operation>;
}

/**
 * Kafka has no ACLs for connectors and subjects, so ALTER on the topics `_samsa-owner.PREFIX` marks the owner of a
 * prefix. These topics do not exist, and no ACL for real ones makes an owner.
 */
export const ownerMarkerPrefix = "_samsa-owner.";
/** Marks in the same way who may also create and configure the connectors of a prefix. */
export const deployerMarkerPrefix = "_samsa-deployer.";

const clusterApi = { request: describeClusterRequest, response: describeClusterResponse, highestVersion: 0 };
const coordinatorApi = { request: findCoordinatorRequest, response: findCoordinatorResponse, highestVersion: 3 };
const transactionKeyType = 1;
const missingCodes: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.INVALID_TOPIC_EXCEPTION,
]);
const topicsTimeoutMs = 30_000;
const clusterTimeoutMs = 10_000;

/** Returns the first permission that the user lacks. Deleting what is left of a missing topic needs WRITE. */
export async function findMissingPermission(
  kafka: Kafka,
  required: readonly TopicPermission[],
): Promise<TopicPermission | undefined> {
  const topics = await describeOperations(
    kafka,
    required.map(({ name }) => name),
  );
  for (const { name, operation: requested } of required) {
    const topic = topics.get(name);
    const operation = requested === "DELETE" && topic?.exists === false ? "WRITE" : requested;
    if (topic?.operations.has(operation) === true) continue;
    // Brokers log the denial of this request, but not that of a request for operations.
    if (topic === undefined) await kafka.admin().topics.describe([name]);
    return { name, operation };
  }
  return undefined;
}

/** Returns the topics on which the user has the permission. The others are not logged as denials. */
export async function permittedTopics(
  kafka: Kafka,
  names: readonly string[],
  operation: Operation,
  { includeMissing = false }: { readonly includeMissing?: boolean } = {},
): Promise<ReadonlySet<string>> {
  const permitted = new Set<string>();
  for (const [name, { exists, operations }] of await describeOperations(kafka, names))
    if (operations.has(operation) && (exists || includeMissing)) permitted.add(name);
  return permitted;
}

/** Returns the operations that the user lacks, by topic. A topic that does not exist also needs CREATE. */
export async function missingTopicOperations(
  kafka: Kafka,
  names: readonly string[],
  required: readonly Operation[],
): Promise<ReadonlyMap<string, readonly Operation[]>> {
  const topics = await describeOperations(kafka, names);
  const missing = new Map<string, Operation[]>();
  for (const name of names) {
    const topic = topics.get(name);
    // A broker that describes a topic permits at least that, so this one does not report operations.
    if (topic?.operations.size === 0) continue;
    const operations = required.filter((operation) => topic?.operations.has(operation) !== true);
    const mustCreate = topic?.exists !== true && topic?.operations.has("CREATE") !== true;
    if (mustCreate && !(await hasClusterPermission(kafka, "CREATE"))) operations.unshift("CREATE");
    if (operations.length > 0) missing.set(name, operations);
  }
  return missing;
}

/** Returns the names that start with a prefix of `samsa acls add --owner`, unless an ACL denies the user that topic. */
export async function ownedNames(
  kafka: Kafka,
  names: readonly string[],
  markerPrefix: string = ownerMarkerPrefix,
): Promise<ReadonlySet<string>> {
  if (names.length === 0) return new Set();
  const markers = ["", ...names].map((name) => markerPrefix + name);
  const topics = await describeOperations(kafka, [...markers, ...names]);
  const has = (name: string, operation: Operation): boolean => topics.get(name)?.operations.has(operation) === true;
  // A wildcard matches all markers, and so does `allow.everyone.if.no.acl.found`.
  if (has(markerPrefix, "ALTER")) return new Set();
  return new Set(names.filter((name) => has(markerPrefix + name, "ALTER") && has(name, "READ") && has(name, "WRITE")));
}

export async function hasClusterPermission({ cluster }: Kafka, operation: Operation): Promise<boolean> {
  const deadline = new Deadline(cluster.world.clock, clusterTimeoutMs);
  const response = await cluster.send("any", clusterApi, () => ({ includeClusterAuthorizedOperations: true }), {
    deadline,
  });
  return decodeAuthorizedOperations(response.clusterAuthorizedOperations).has(operation);
}

/** Brokers report no operations for transactional ids. So this asks for DESCRIBE, which WRITE includes. */
export async function mayUseTransactionalId({ cluster }: Kafka, key: string): Promise<boolean> {
  const requests = new AdminRequestSender(cluster, { timeoutMs: topicsTimeoutMs });
  const response = await requests.send({
    what: "requesting the client's own permissions",
    target: "any",
    api: coordinatorApi,
    deadline: requests.deadline({}),
    message: () => ({ keyType: transactionKeyType, key }),
  });
  return response.errorCode !== errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
}

/** Omits the topics that the user may not describe. */
async function describeOperations(
  kafka: Kafka,
  names: readonly string[],
): Promise<ReadonlyMap<string, TopicOperations>> {
  const requests = new AdminRequestSender(kafka.cluster, { timeoutMs: topicsTimeoutMs });
  const topics = await requestTopicOperations(requests, [...new Set(names)], requests.deadline({}));
  const described = new Map<string, TopicOperations>();
  for (const { name, errorCode: code, topicAuthorizedOperations: bits } of topics)
    if (code !== errorCode.TOPIC_AUTHORIZATION_FAILED)
      described.set(name ?? "", { exists: !missingCodes.has(code), operations: decodeAuthorizedOperations(bits) });
  return described;
}
