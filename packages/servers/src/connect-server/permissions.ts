/**
 * Who may use the worker. The permissions on the cluster decide: DESCRIBE to read, ALTER to change, since connectors work
 * with the worker's own permissions.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { ConnectError } from "@samsa/connect";
import { describeClusterRequest } from "@samsa/protocol/messages/describe-cluster-request";
import { describeClusterResponse } from "@samsa/protocol/messages/describe-cluster-response";

/** With Kafka's numbers of these operations. */
const operations = { ALTER: 7, DESCRIBE: 8 } as const;
export type ConnectPermission = keyof typeof operations;

export type ConnectAuthorizer = (permission: ConnectPermission) => Promise<void>;

export const allowAllAuthorizer: ConnectAuthorizer = async () => {};

const api = { request: describeClusterRequest, response: describeClusterResponse, highestVersion: 0 };
const responseTimeoutMs = 10_000;

export type TopicReadAuthorizer = (topics: readonly string[]) => Promise<void>;

/** `kafka` is logged in as the user. A topic that does not exist has no rows to reveal. */
export function createTopicReadAuthorizer(user: string, kafka: Kafka): TopicReadAuthorizer {
  return async (topics) => {
    for (const each of await kafka.admin().acls.authorizedOperations(topics))
      if (each.error === undefined ? !each.operations.has("READ") : each.error.code !== "UNKNOWN_TOPIC_OR_PARTITION")
        throw new ConnectError(403, `User:${user} has no permission to READ the topic ${each.name}.`);
  };
}

/** `kafka` is logged in as the user. Rejects with a 403 that names the missing permission. */
export function createConnectAuthorizer(user: string, kafka: Kafka): ConnectAuthorizer {
  return async (permission) => {
    const { cluster } = kafka;
    const deadline = new Deadline(cluster.world.clock, responseTimeoutMs);
    const message = { includeClusterAuthorizedOperations: true };
    const response = await cluster.send("any", api, () => message, { deadline });
    if ((response.clusterAuthorizedOperations & (1 << operations[permission])) !== 0) return;
    throw new ConnectError(403, `User:${user} has no permission to ${permission} the cluster.`);
  };
}
