/** ksqlDB's HTTP API in front of an engine. */

import { BoundedMap } from "@samsa/env";
import type { SqlEngine } from "@samsa/sql";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { describeSqlChange } from "../audit/sql-changes.ts";
import { createApiServer, type HttpSecurityOptions } from "../http-security/api-server.ts";
import type { SqlCallerContext, SqlServerContext } from "./context.ts";
import { serveApply } from "./endpoints/apply.ts";
import { serveCloseQuery } from "./endpoints/close-query.ts";
import { serveClusterStatus } from "./endpoints/cluster-status.ts";
import { serveCopy } from "./endpoints/copy.ts";
import { serveHealthcheck } from "./endpoints/healthcheck.ts";
import { serveInfo } from "./endpoints/info.ts";
import { serveInsertsStream } from "./endpoints/inserts-stream.ts";
import { serveIsValidProperty } from "./endpoints/is-valid-property.ts";
import { serveKsql } from "./endpoints/ksql.ts";
import { serveLive } from "./endpoints/live.ts";
import { serveProblems } from "./endpoints/problems.ts";
import { serveQuery } from "./endpoints/query.ts";
import { serveQueryStream } from "./endpoints/query-stream.ts";
import { serveSession } from "./endpoints/session.ts";
import { serveStatus } from "./endpoints/status.ts";
import { serveTerminate } from "./endpoints/terminate.ts";
import { serveWait } from "./endpoints/wait.ts";
import { toKsqlErrorBody } from "./failure.ts";
import { createHttp1And2Server } from "./http1-and-2-server.ts";
import { KeptSessions } from "./kept-sessions.ts";
import { defaultSqlServerLimits, type SqlServerLimits } from "./limits.ts";
import { jsonMediaType } from "./media-types.ts";
import { type JsonBody, parseJsonObject } from "./request-body.ts";
import { StreamingResponses } from "./streaming-responses.ts";
import type { Authenticator } from "./users/login.ts";

interface SqlApiOptions extends HttpSecurityOptions {
  /** Not closed together with the server. */
  readonly engine: SqlEngine;
  /** If undefined, all requests run as the server's own user. */
  readonly authenticate?: Authenticator | undefined;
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
  serveProblems,
  serveWait,
  serveLive,
  serveApply,
  serveCopy,
  serveSession,
];

export function createSqlServer(options: SqlApiOptions): FastifyInstance {
  const { engine, authenticate, certificate, limits: ownLimits = {} } = options;
  const limits = { ...defaultSqlServerLimits, ...ownLimits };
  const responses = new StreamingResponses(limits);
  const { server, sessionOf, textOf, recordChange } = createApiServer<Disposable & { readonly engine: SqlEngine }>({
    ...options,
    realm: "ksql",
    limits,
    router: { maxParamLength: 1000 },
    publicRoutes: ["/", "/info", "/healthcheck"],
    logIn: authenticate ?? (async () => ({ engine, [Symbol.dispose]: () => {} })),
    contentType: jsonMediaType,
    parseBody: (text) => parseJsonObject(text, "The body"),
    errorResponse(error, { body }) {
      const { ksql, sql } = (body ?? {}) as JsonBody;
      const failure = toKsqlErrorBody(error, String(ksql ?? sql ?? ""));
      return { status: Math.floor(failure.error_code / 100), body: JSON.stringify(failure) };
    },
    notFound: ({ method, url }) => `${method} ${url} does not exist.`,
    createServer: (listener) => createHttp1And2Server(listener, limits, certificate),
  });
  const callers = new WeakMap<SqlEngine, SqlCallerContext>();
  const callerOf = (request: FastifyRequest): SqlCallerContext => {
    const { engine: own } = sessionOf(request);
    const caller = callers.get(own) ?? {
      engine: own,
      outcomes: new BoundedMap(limits.outcomesMax),
      sessions: new KeptSessions(limits),
    };
    callers.set(own, caller);
    return caller;
  };
  const context: SqlServerContext = {
    engine,
    callerOf,
    textOf,
    limits,
    responses,
    auditOf: (request) => (change) => recordChange(request, describeSqlChange(change)),
  };
  server.addHook("preClose", () => responses.stopAll("The server is shutting down."));
  for (const serve of endpoints) serve(server, context);
  return server;
}
