/** ksqlDB's HTTP API in front of an engine. */
import type { Engine } from "@samsa/sql";
import Fastify, { type FastifyInstance } from "fastify";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import type { SqlServerContext } from "./context.ts";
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
import { refuseForeignPages } from "./guard.ts";
import { type SqlServerLimits, usualLimits } from "./limits.ts";
import { LongAnswers } from "./long-answers.ts";
import { json } from "./media-types.ts";
import { createServerForBoth } from "./one-port.ts";
import { findCallers } from "./people/callers.ts";
import type { SignIn } from "./people/sign-in.ts";
import { type Body, readObject } from "./request-body.ts";
import { RequestRefused } from "./request-refused.ts";

export interface SqlServerOptions {
  /** Not closed together with the server. */
  readonly engine: Engine;
  /** If undefined, all requests run as the server's own user. */
  readonly signIn?: SignIn | undefined;
  /** If set, the server uses HTTPS. */
  readonly certificate?: ServerCertificate | undefined;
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

/** No route has a schema, and fastify's validation is as large as the rest of it, so it is replaced. */
const notNeeded = (): never => {
  throw new Error("No route has a schema.");
};

export function createSqlServer(options: SqlServerOptions): FastifyInstance {
  const { engine, signIn, certificate, limits: ownLimits = {} } = options;
  const limits = { ...usualLimits, ...ownLimits };
  const answers = new LongAnswers(limits);
  const server = Fastify({
    bodyLimit: limits.bodyBytesMax,
    forceCloseConnections: true,
    routerOptions: { maxParamLength: 1000 },
    schemaController: { compilersFactory: { buildValidator: notNeeded, buildSerializer: notNeeded } },
    serverFactory: (answer) => createServerForBoth(answer, limits, certificate),
  });
  refuseForeignPages(server);
  const context: SqlServerContext = { engine, callerOf: findCallers(server, { engine, signIn }), limits, answers };
  // curl sends every body as a form, and other clients send no content type. All bodies are parsed as JSON.
  server.addHook("onRequest", async ({ raw }) => {
    raw.headers["content-type"] = json;
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(json, { parseAs: "string" }, async (_: unknown, text: string) =>
    readObject(text, "The body"),
  );
  server.setErrorHandler((error, { body }, reply) => {
    const { ksql, sql } = (body ?? {}) as Body;
    const failure = failureOf(error, String(ksql ?? sql ?? ""));
    return reply.code(Math.floor(failure.error_code / 100)).send(failure);
  });
  server.setNotFoundHandler(({ method, url }) => {
    throw new RequestRefused(404, `${method} ${url} does not exist.`);
  });
  server.addHook("preClose", () => answers.stopAll("The server is shutting down."));
  for (const serve of endpoints) serve(server, context);
  return server;
}
