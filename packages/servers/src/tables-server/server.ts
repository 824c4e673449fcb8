/** The HTTP server of the tables: Iceberg's REST catalog, and the state of the tables for `samsa tables` and the console. */

import type { World } from "@samsa/env";
import { type ProblemFilter, problemsPath } from "@samsa/health/problems";
import { type CatalogResponse, IcebergRestCatalog, type TableService } from "@samsa/lake";
import type { FastifyInstance, FastifyRequest } from "fastify";
import { createApiServer, type HttpSecurityOptions } from "../http-security/api-server.ts";
import { HttpError } from "../http-security/http-error.ts";
import { comparisonPath, createComparisonHandler } from "./compared-tables.ts";
import { toCatalogErrorResponse } from "./failure.ts";
import type { Authenticator } from "./login.ts";

export interface TablesServerOptions extends HttpSecurityOptions {
  /** Not closed together with the server. */
  readonly tables: TableService;
  readonly world: Pick<World, "clock">;
  readonly authenticate: Authenticator;
}

const limits = { bodyBytesMax: 16 * 1024 * 1024, connectionsMax: 1000, requestMsMax: 60_000 };
const jsonType = "application/json";
/** Where Iceberg's clients get tokens. */
const tokenPath = "/v1/oauth/tokens";

export function createTablesServer(options: TablesServerOptions): FastifyInstance {
  const { tables, world, authenticate } = options;
  const catalog = new IcebergRestCatalog(tables, () => world.clock.nowMs());
  const { server, sessionOf } = createApiServer({
    ...options,
    realm: "tables",
    limits,
    // The longest name of a topic has 249 characters.
    router: { maxParamLength: 1000 },
    publicRoutes: [tokenPath],
    logIn: authenticate.enter,
    contentType: jsonType,
    parseBody: (text) => text,
    errorResponse: toCatalogErrorResponse,
    notFound: ({ url }) => `There is nothing at ${url}.`,
  });
  const permissionsOf = (request: FastifyRequest) => sessionOf(request).permissions;
  const route = (
    method: "GET" | "HEAD" | "POST" | "PUT" | "DELETE",
    url: string,
    handler: (request: FastifyRequest) => Promise<CatalogResponse>,
  ) =>
    server.route({
      method,
      url,
      async handler(request, reply) {
        const { status, body } = await handler(request);
        reply.code(status).header("content-type", jsonType);
        return reply.send(body === undefined ? undefined : Buffer.from(body));
      },
    });
  // HEAD comes first, because fastify would derive it from GET.
  for (const method of ["HEAD", "GET", "POST", "PUT", "DELETE"] as const)
    route(method, "/v1/*", (request) => {
      const path = (request.url.split("?")[0] ?? "").split("/").slice(2).map(decoded);
      const query = new URLSearchParams(/\?(.*)/.exec(request.url)?.[1]);
      const client = request.headers["x-client-version"]?.toString();
      return catalog.handle({ method, path, query, client, body: String(request.body ?? "") }, permissionsOf(request));
    });
  route("POST", tokenPath, async (request) => {
    const token = await authenticate.issueToken(request, String(request.body ?? ""));
    return { status: 200, body: JSON.stringify(token) };
  });
  route("GET", "/samsa/tables", async (request) => {
    return { status: 200, body: JSON.stringify(await tables.states(permissionsOf(request))) };
  });
  const compare = createComparisonHandler(tables);
  route("POST", comparisonPath, async (request) => {
    const { name, step } = request.params as Readonly<Record<"name" | "step", string>>;
    await permissionsOf(request).require("READ", tables.topicOf(name));
    return { status: 200, body: JSON.stringify(await compare(name, step, JSON.parse(String(request.body)))) };
  });
  route("GET", problemsPath, async (request) => {
    return { status: 200, body: JSON.stringify(await tables.problemsFor(permissionsOf(request)).list()) };
  });
  route("DELETE", `${problemsPath}/:name`, async (request) => {
    const { name } = request.params as { readonly name: string };
    const ended = await tables.problemsFor(permissionsOf(request)).acknowledge(name, request.query as ProblemFilter);
    return { status: 200, body: JSON.stringify(ended) };
  });
  route("GET", "/samsa/topics/:topic", async (request) => {
    const { topic } = request.params as { readonly topic: string };
    await permissionsOf(request).require("READ", topic);
    return { status: 200, body: JSON.stringify((await tables.state(topic)) ?? null) };
  });
  route("POST", "/samsa/topics/:topic/rebuild", async (request) => {
    const { topic } = request.params as { readonly topic: string };
    // Rows that the topic no longer has are lost, and the response has the table's state.
    const permissions = permissionsOf(request);
    for (const permission of ["DELETE", "READ"] as const) await permissions.require(permission, topic);
    const upgrade = (request.query as { readonly upgrade?: string }).upgrade === "true";
    return { status: 200, body: JSON.stringify(await tables.rebuild(topic, { upgrade, permissions })) };
  });
  return server;
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw new HttpError(400, `${part} is not a valid path segment.`);
  }
}
