/**
 * How a SQL server reaches the Connect worker for statements about connectors: the one of its node, or by `--connect`, or by ksqlDB's
 * `ksql.connect.url` in its file.
 */

import { ConnectRestClient, serverUrl, WorkerResponseError } from "@samsa/commands/connect-service";
import { readProperties } from "@samsa/commands/properties";
import type { ConnectRequestSender } from "@samsa/sql";
import { allowAllAuthorizer, type ConnectAuthorizer, deferToWorker } from "../connect-server/permissions.ts";
import { redactSecretsForViewer } from "../connect-server/viewer-responses.ts";
import type { Credentials } from "../http-security/cluster-login.ts";
import { forwardedForHeader } from "../http-security/forwarded-for-header.ts";
import { createServerAccessResolver } from "../http-security/upstream-access.ts";
import type { SiblingServer } from "../server-setup/setup.ts";
import type { SqlServerOptions } from "./command.ts";

interface ConnectUser {
  readonly name?: string;
  readonly forwardedFor?: string | undefined;
  readonly credentials: Credentials;
  /** Connectors use the permissions of their worker, so the user needs some on the cluster, whatever the worker checks. */
  readonly permissions: ConnectAuthorizer;
}

/** `user`: undefined if the SQL server requires no login. */
export type ConnectClientFactory = (user?: ConnectUser) => ConnectRequestSender;

/** Returns undefined if there is no worker. Throws `StartError` if its address is invalid. */
export function createConnectClientFactory(
  { connect, commandConfig }: Pick<SqlServerOptions, "connect" | "commandConfig">,
  sibling?: SiblingServer,
): ConnectClientFactory | undefined {
  const inFile = commandConfig === undefined ? undefined : readProperties(commandConfig);
  // ksqlDB takes a list, and uses the first one.
  const written = sibling?.url ?? connect ?? inFile?.get("ksql.connect.url")?.split(",")[0]?.trim();
  if (written === undefined || written === "") return undefined;
  const { address } = new ConnectRestClient(written);
  // The service has checked it.
  const url = serverUrl(written) as URL;
  return (user) => {
    const { permissions } = user ?? { permissions: allowAllAuthorizer };
    return async (method, path, body) => {
      const service = new ConnectRestClient(
        address,
        createServerAccessResolver(url, sibling?.tls())(user?.credentials),
        user?.forwardedFor === undefined || url.username !== "" ? {} : { [forwardedForHeader]: user.forwardedFor },
      );
      const authorize = deferToWorker(permissions, service, user?.name);
      await authorize(method === "GET" ? "DESCRIBE" : "ALTER");
      try {
        const response = await service.request(method, path, body);
        // A worker that knows the user has left out what the user may not see. With a login in the URL it does not.
        return method === "GET" ? await redactSecretsForViewer(authorize, response) : response;
      } catch (error) {
        if (!(error instanceof WorkerResponseError) || error.status !== 401) throw error;
        throw new Error(
          `The Connect worker at ${address} requires a login. Add it to ksql.connect.url: http://NAME:PASSWORD@HOST`,
        );
      }
    };
  };
}
