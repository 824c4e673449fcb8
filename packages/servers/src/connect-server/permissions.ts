/**
 * Who may use the worker. The permissions on the cluster decide: DESCRIBE to read, ALTER to change, since connectors work
 * with the worker's own permissions. `owned-connectors.ts` and `deployed-connectors.ts` have the exceptions.
 */
import type { Kafka } from "@samsa/client";
import { findMissingPermission, hasClusterPermission } from "@samsa/client/internals";
import type { ConnectRestClient } from "@samsa/commands/connect-service";
import { ConnectError } from "@samsa/connect";

export type ConnectPermission = "ALTER" | "DESCRIBE";

export type ConnectAuthorizer = (permission: ConnectPermission) => Promise<void>;

export const allowAllAuthorizer: ConnectAuthorizer = async () => {};

export type TopicReadAuthorizer = (topics: readonly string[]) => Promise<void>;

/** Responds with the name of the user whose permissions the worker applies to the request. */
export const workerUserPath = "/samsa/user";

/** `kafka` is logged in as the user. */
export function createTopicReadAuthorizer(user: string, kafka: Kafka): TopicReadAuthorizer {
  return async (topics) => {
    const missing = await findMissingPermission(
      kafka,
      topics.map((name) => ({ name, operation: "READ" })),
    );
    if (missing !== undefined)
      throw new ConnectError(403, `User:${user} has no permission to READ the topic ${missing.name}.`);
  };
}

/** `kafka` is logged in as the user. Rejects with a 403 that names the missing permission. */
export function createConnectAuthorizer(user: string, kafka: Kafka): ConnectAuthorizer {
  return async (permission) => {
    if (!(await hasClusterPermission(kafka, permission)))
      throw new ConnectError(403, `User:${user} has no permission to ${permission} the cluster.`);
  };
}

/** For the console and SQL. Leaves the decision to a worker that checks this user, because it knows the connectors' owners. */
export function deferToWorker(
  permissions: ConnectAuthorizer,
  worker: ConnectRestClient,
  user: string | undefined,
): ConnectAuthorizer {
  return (permission) =>
    permissions(permission).catch(async (refusal: unknown) => {
      if (user === undefined) throw refusal;
      const checked = await worker.request<{ readonly name?: string }>("GET", workerUserPath).catch(() => undefined);
      if (checked?.name !== user) throw refusal;
    });
}
