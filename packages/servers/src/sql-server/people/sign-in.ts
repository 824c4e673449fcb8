/** Authenticates users with HTTP Basic, as ksqlDB's clients do, against the cluster's own users. */
import type { Engine, SqlService } from "@samsa/sql";
import { rightsOf } from "../../connect-server/rights.ts";
import { basicCredentials } from "../../http-security/basic-credentials.ts";
import type { People } from "../../http-security/people.ts";
import type { Person } from "../../http-security/person.ts";
import { SignInRefused, statusOfRefusal } from "../../http-security/sign-in-refused.ts";
import { type AskOptions, serverAsker } from "../ask-server.ts";
import type { ConnectAsker } from "../connect-asker.ts";
import { RequestRefused } from "../request-refused.ts";

export interface SqlVisit extends Disposable {
  /** Runs statements as this user. */
  readonly engine: Engine;
}

/**
 * Rejects with `RequestRefused`, or with the client's error if the cluster cannot be reached. `forwardedFor`: the
 * user's IP address as reported by another server.
 */
export type SignIn = (
  authorization: string | undefined,
  address: string | undefined,
  forwardedFor?: string,
) => Promise<SqlVisit>;

export interface ServersToAsk {
  readonly tls: AskOptions["tls"];
  readonly askConnectFor?: ConnectAsker | undefined;
}

export function signInAt(service: SqlService, people: People, { tls, askConnectFor }: ServersToAsk): SignIn {
  const engines = new WeakMap<Person, SqlService>();
  const engineOf = (person: Person, authorization: string): SqlService => {
    const known = engines.get(person);
    if (known !== undefined) return known;
    const { name, kafka, ended, options } = person;
    const forwardedFor = options.sasl && "forwardedFor" in options.sasl ? options.sasl.forwardedFor : undefined;
    const credentials = basicCredentials(authorization);
    const askConnect = credentials && askConnectFor?.({ credentials, rights: rightsOf(name, kafka) });
    const askServer = serverAsker({ authorization, forwardedFor, tls });
    const engine = service.as({ principal: `User:${name}`, kafka }, askServer, askConnect);
    ended.addEventListener("abort", () => void engine[Symbol.asyncDispose]());
    engines.set(person, engine);
    return engine;
  };
  return async (authorization = "", address, forwardedFor) => {
    const credentials = basicCredentials(authorization);
    if (credentials === undefined)
      throw new RequestRefused(401, "Log in with the name and the password of a user of the cluster.");
    const visit = await people.enter({ ...credentials, forwardedFor }, address).catch((error: unknown) => {
      throw error instanceof SignInRefused ? new RequestRefused(statusOfRefusal[error.code], error.message) : error;
    });
    return { engine: engineOf(visit.person, authorization), [Symbol.dispose]: () => visit[Symbol.dispose]() };
  };
}
