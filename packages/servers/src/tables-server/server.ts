/** The HTTP server of the tables: Iceberg's REST catalog, and the state of the tables for `samsa tables` and the console. */
import { createServer } from "node:http";
import type { World } from "@samsa/env";
import { Catalog, type CatalogAnswer, type Tables } from "@samsa/lake";
import Fastify, { type FastifyInstance, type FastifyRequest } from "fastify";
import { reasonToRefuse } from "../http-security/foreign-pages.ts";
import { httpsServer } from "../http-security/https-server.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { failureOf, RequestRefused } from "./failure.ts";
import type { SignIn, TablesVisit } from "./sign-in.ts";

export interface TablesServerOptions {
  /** Not closed together with the server. */
  readonly tables: Tables;
  readonly world: Pick<World, "clock">;
  readonly signIn: SignIn;
  /** If set, the server uses HTTPS. */
  readonly certificate?: ServerCertificate | undefined;
  /** The host names that it answers to, besides addresses; undefined for all. */
  readonly ownNames?: readonly string[] | undefined;
}

const limits = { bodyBytesMax: 16 * 1024 * 1024, connectionsMax: 1000, requestMsMax: 60_000 };
const jsonType = "application/json";
/** Where Iceberg's clients get tokens. */
const tokenPath = "/v1/oauth/tokens";

/** No route has a schema of fastify's, whose validation is as large as the rest of it. */
const notNeeded = (): never => {
  throw new Error("No route has a schema.");
};

export function createTablesServer(options: TablesServerOptions): FastifyInstance {
  const { tables, world, signIn, certificate, ownNames } = options;
  const catalog = new Catalog(tables, () => world.clock.nowMs());
  const server = Fastify({
    bodyLimit: limits.bodyBytesMax,
    requestTimeout: limits.requestMsMax,
    forceCloseConnections: true,
    exposeHeadRoutes: false,
    // The longest name of a topic has 249 characters.
    routerOptions: { maxParamLength: 1000 },
    schemaController: { compilersFactory: { buildValidator: notNeeded, buildSerializer: notNeeded } },
    serverFactory: (answer) => {
      const http = certificate === undefined ? createServer(answer) : httpsServer(certificate, answer);
      http.maxConnections = limits.connectionsMax;
      return http;
    },
  });
  const visits = new WeakMap<FastifyRequest, TablesVisit>();
  server.addHook("onRequest", async ({ raw, method, headers }) => {
    // curl sends every body as a form. All bodies are JSON.
    raw.headers["content-type"] = jsonType;
    const reason = reasonToRefuse({ method, headers }, ownNames);
    if (reason !== undefined) throw new RequestRefused(403, reason);
  });
  server.addHook("onRequest", async (request, reply) => {
    if (request.routeOptions.url === tokenPath) return;
    // The header is only sent with a rejection; it names the supported authentication scheme.
    reply.header("www-authenticate", 'Basic realm="tables", charset="UTF-8"');
    const visit = await signIn.enter(request);
    reply.removeHeader("www-authenticate");
    visits.set(request, visit);
    reply.raw.once("close", () => visit[Symbol.dispose]());
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(jsonType, { parseAs: "string" }, async (_: FastifyRequest, text: string) => text);
  const rightsOf = (request: FastifyRequest) => {
    const visit = visits.get(request);
    if (visit === undefined) throw new Error("Nobody has signed in for this request.");
    return visit.rights;
  };
  const route = (
    method: "GET" | "HEAD" | "POST" | "PUT" | "DELETE",
    url: string,
    answer: (request: FastifyRequest) => Promise<CatalogAnswer>,
  ) =>
    server.route({
      method,
      url,
      async handler(request, reply) {
        const { status, body } = await answer(request);
        reply.code(status).header("content-type", jsonType);
        return reply.send(body === undefined ? undefined : Buffer.from(body));
      },
    });
  for (const method of ["GET", "HEAD", "POST", "PUT", "DELETE"] as const)
    route(method, "/v1/*", (request) => {
      const path = (request.url.split("?")[0] ?? "").split("/").slice(2).map(decoded);
      const query = new URLSearchParams(/\?(.*)/.exec(request.url)?.[1]);
      return catalog.answer({ method, path, query, body: String(request.body ?? "") }, rightsOf(request));
    });
  route("POST", tokenPath, async (request) => {
    const token = await signIn.issueToken(request, String(request.body ?? ""));
    return { status: 200, body: JSON.stringify(token) };
  });
  route("GET", "/samsa/tables", async (request) => {
    return { status: 200, body: JSON.stringify(await tables.states(rightsOf(request))) };
  });
  route("GET", "/samsa/topics/:topic", async (request) => {
    const { topic } = request.params as { readonly topic: string };
    await rightsOf(request).require("READ", topic);
    return { status: 200, body: JSON.stringify((await tables.state(topic)) ?? null) };
  });
  route("POST", "/samsa/topics/:topic/rebuild", async (request) => {
    const { topic } = request.params as { readonly topic: string };
    // Rows that the topic no longer has are lost, and the response has the table's state.
    for (const right of ["DELETE", "READ"] as const) await rightsOf(request).require(right, topic);
    return { status: 200, body: JSON.stringify(await tables.rebuild(topic)) };
  });
  server.setErrorHandler((error, _, reply) => {
    const { status, body } = failureOf(error);
    return reply.code(status).header("content-type", jsonType).send(Buffer.from(body));
  });
  server.setNotFoundHandler(({ url }) => {
    throw new RequestRefused(404, `There is nothing at ${url}.`);
  });
  return server;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new RequestRefused(400, `${part} is no valid part of a path.`);
  }
}
