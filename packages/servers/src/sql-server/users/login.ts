/** Authenticates users with HTTP Basic, as ksqlDB's clients do, against the cluster's own users. */

import { describeServers } from "@samsa/commands/servers";
import type { SqlService } from "@samsa/sql";
import { createConnectAuthorizer } from "../../connect-server/permissions.ts";
import {
  authenticateRequest,
  type LoginRequest,
  type RequestSession,
} from "../../http-security/authenticate-request.ts";
import type { ClusterUser } from "../../http-security/user.ts";
import type { UserSessions } from "../../http-security/user-sessions.ts";
import type { ConnectClientFactory } from "../connect-requester.ts";
import { createQueryForwarder, type QueryForwarderOptions } from "../sql-requester.ts";

export interface SqlSession extends Disposable {
  /** Runs statements as this user. */
  readonly engine: SqlService;
  readonly userName?: string;
  /** Aborted when the credentials are no longer valid. */
  readonly ended?: AbortSignal;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type Authenticator = (request: LoginRequest) => Promise<SqlSession>;

export interface SqlForwardingOptions {
  readonly tls: QueryForwarderOptions["tls"];
  readonly connectRequesterFor?: ConnectClientFactory | undefined;
}

export function createAuthenticator(
  service: SqlService,
  sessions: UserSessions,
  { tls, connectRequesterFor }: SqlForwardingOptions,
): Authenticator {
  const engines = new WeakMap<ClusterUser, SqlService>();
  const engineOf = ({ user, credentials, forwardedFor }: RequestSession, authorization: string): SqlService => {
    const known = engines.get(user);
    if (known !== undefined) return known;
    const { name, kafka, ended } = user;
    const sendToConnect = connectRequesterFor?.({
      name,
      forwardedFor,
      credentials,
      permissions: createConnectAuthorizer(name, kafka),
    });
    const forwardQuery = createQueryForwarder({ authorization, forwardedFor, tls });
    const groups = async () => (await describeServers(kafka, "any")).ofBroker?.groups ?? [];
    const engine = service.as({ principal: `User:${name}`, kafka, groups }, forwardQuery, sendToConnect);
    ended.addEventListener("abort", () => void engine[Symbol.asyncDispose]());
    engines.set(user, engine);
    return engine;
  };
  return async (request) => {
    const session = await authenticateRequest(sessions, request);
    const engine = engineOf(session, request.headers.authorization ?? "");
    return {
      engine,
      userName: session.user.name,
      ended: session.user.ended,
      [Symbol.dispose]: () => session[Symbol.dispose](),
    };
  };
}
