/** ksqlDB's HTTP API in front of an engine. */

import type { Engine } from "@samsa/sql";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { createApiServer, type HttpOptions } from "../http-security/api-server.ts";
import type { Caller, SqlServerContext } from "./context.ts";
import { serveCloseQuery } from "./endpoints/close-query.ts";
import { serveClusterStatus } from "./endpoints/cluster-status.ts";
import { serveHealthcheck } from "./endpoints/healthcheck.ts";
import { serveInfo } from "./endpoints/info.ts";
import { serveInsertsStream } from "./endpoints/inserts-stream.ts";
import { serveIsValidProperty } from "./endpoints/is-valid-property.ts";
import { serveKsql } from "./endpoints/ksql.ts";
import { serveQuery } from "./endpoints/query.ts";
import { serveQueryStream } from "./endpoints/query-stream.ts";
import { serveStatus } from "./endpoints/status.ts";
import { serveTerminate } from "./endpoints/terminate.ts";
import { failureOf } from "./failure.ts";
import { type SqlServerLimits, usualLimits } from "./limits.ts";
import { LongAnswers } from "./long-answers.ts";
import { json } from "./media-types.ts";
import { createServerForBoth } from "./one-port.ts";
import type { SignIn } from "./people/sign-in.ts";
import { type Body, readObject } from "./request-body.ts";

interface SqlApiOptions extends HttpOptions {
  /** Not closed together with the server. */
  readonly engine: Engine;
  /** If undefined, all requests run as the server's own user. */
  readonly signIn?: SignIn | undefined;
  readonly limits?: Partial<SqlServerLimits>;
}

const endpoints = [
  serveKsql,
  serveQuery,
  serveQueryStream,
  serveInsertsStream,
  serveCloseQuery,
  serveTerminate,
  serveInfo,
  serveHealthcheck,
  serveStatus,
  serveClusterStatus,
  serveIsValidProperty,
];

export function createSqlServer(options: SqlApiOptions): FastifyInstance {
  const { engine, signIn, certificate, limits: ownLimits = {} } = options;
  const limits = { ...usualLimits, ...ownLimits };
  const answers = new LongAnswers(limits);
  const { server, sessionOf } = createApiServer({
    ...options,
    realm: "ksql",
    limits,
    router: { maxParamLength: 1000 },
    publicRoutes: ["/", "/info", "/healthcheck"],
    logIn: signIn ?? (async () => ({ engine, [Symbol.dispose]: () => {} })),
    contentType: json,
    parseBody: (text) => readObject(text, "The body"),
    errorResponse(error, { body }) {
      const { ksql, sql } = (body ?? {}) as Body;
      const failure = failureOf(error, String(ksql ?? sql ?? ""));
      return { status: Math.floor(failure.error_code / 100), body: JSON.stringify(failure) };
    },
    notFound: ({ method, url }) => `${method} ${url} does not exist.`,
    createServer: (listener) => createServerForBoth(listener, limits, certificate),
  });
  const callers = new WeakMap<Engine, Caller>();
  const callerOf = (request: FastifyRequest): Caller => {
    const { engine: own } = sessionOf(request);
    const caller = callers.get(own) ?? { engine: own, outcomes: new Map() };
    callers.set(own, caller);
    return caller;
  };
  const context: SqlServerContext = { engine, callerOf, limits, answers };
  server.addHook("preClose", () => answers.stopAll("The server is shutting down."));
  for (const serve of endpoints) serve(server, context);
  return server;
}
