/** Authenticates users with HTTP Basic, as ksqlDB's clients do, against the cluster's own users. */

import type { Engine, SqlService } from "@samsa/sql";
import type { FastifyRequest } from "fastify";
import { rightsOf } from "../../connect-server/rights.ts";
import { enterByRequest, type VisitByRequest } from "../../http-security/enter-by-request.ts";
import type { People } from "../../http-security/people.ts";
import type { Person } from "../../http-security/person.ts";
import { type AskOptions, serverAsker } from "../ask-server.ts";
import type { ConnectAsker } from "../connect-asker.ts";

export interface SqlVisit extends Disposable {
  /** Runs statements as this user. */
  readonly engine: Engine;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type SignIn = (request: FastifyRequest) => Promise<SqlVisit>;

export interface ServersToAsk {
  readonly tls: AskOptions["tls"];
  readonly askConnectFor?: ConnectAsker | undefined;
}

export function signInAt(service: SqlService, people: People, { tls, askConnectFor }: ServersToAsk): SignIn {
  const engines = new WeakMap<Person, SqlService>();
  const engineOf = ({ person, credentials, forwardedFor }: VisitByRequest, authorization: string): SqlService => {
    const known = engines.get(person);
    if (known !== undefined) return known;
    const { name, kafka, ended } = person;
    const askConnect = askConnectFor?.({ credentials, rights: rightsOf(name, kafka) });
    const askServer = serverAsker({ authorization, forwardedFor, tls });
    const engine = service.as({ principal: `User:${name}`, kafka }, askServer, askConnect);
    ended.addEventListener("abort", () => void engine[Symbol.asyncDispose]());
    engines.set(person, engine);
    return engine;
  };
  return async (request) => {
    const visit = await enterByRequest(people, request);
    const engine = engineOf(visit, request.headers.authorization ?? "");
    return { engine, [Symbol.dispose]: () => visit[Symbol.dispose]() };
  };
}
