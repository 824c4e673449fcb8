/** The HTTP API of Confluent's registry in front of a registry. */

import { messageOf } from "@samsa/env";
import { NotPrimaryError, RegistryError, type RegistryService, registryUrlOf } from "@samsa/registry/server";
import { parseRoundedJson } from "@samsa/values";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { describeRegistryChange } from "../audit/registry-changes.ts";
import { resultOfStatus } from "../audit/server-audit.ts";
import { createApiServer, type HttpSecurityOptions } from "../http-security/api-server.ts";
import { RegistryRestRequest } from "./call.ts";
import { serveCompatibilityRoutes } from "./endpoints/compatibility.ts";
import { serveSchemaContextRoutes } from "./endpoints/contexts.ts";
import { serveSchemaRoutes } from "./endpoints/schemas.ts";
import { serveConfigAndModeRoutes } from "./endpoints/settings.ts";
import { serveSubjectRoutes } from "./endpoints/subjects.ts";
import { serveSubjectVersionRoutes } from "./endpoints/versions.ts";
import { toRegistryErrorResponse } from "./failure.ts";
import { forwardToPrimary, registryForwardedHeader, schemasOffsetHeader } from "./forward.ts";
import { defaultRegistryLimits, type RegistryLimits } from "./limits.ts";
import type { Authenticator } from "./login.ts";
import { registryMediaType } from "./media-type.ts";
import { type AddRegistryRoute, encodeResponseBody } from "./routes.ts";

export interface RegistryServerOptions extends HttpSecurityOptions {
  /** Not closed together with the server. */
  readonly registry: RegistryService;
  readonly authenticate: Authenticator;
  readonly limits?: Partial<RegistryLimits>;
}

/** They exist in each context, too: `/contexts/.team/subjects`. */
const inContexts = [
  serveSubjectRoutes,
  serveSubjectVersionRoutes,
  serveSchemaRoutes,
  serveConfigAndModeRoutes,
  serveCompatibilityRoutes,
];

export function createRegistryServer(options: RegistryServerOptions): FastifyInstance {
  const { registry, authenticate, certificate, limits: ownLimits = {} } = options;
  const limits = { ...defaultRegistryLimits, ...ownLimits };
  const { server, sessionOf, textOf, recordChange } = createApiServer({
    ...options,
    realm: "registry",
    limits,
    // A subject may have 1000 characters, each of which may take nine in a path.
    router: { maxParamLength: 9000, ignoreTrailingSlash: true },
    publicRoutes: ["/"],
    logIn: authenticate,
    contentType: registryMediaType,
    parseBody: (text) => (text.trim() === "" ? undefined : parsed(text)),
    errorResponse(error) {
      const { status, failure } = toRegistryErrorResponse(error);
      return { status, body: JSON.stringify(failure) };
    },
    notFound: () => "HTTP 404 Not Found",
  });
  server.addHook("onRequest", async (_, reply) => void reply.header("content-type", registryMediaType));
  const passOn = async (
    request: FastifyRequest,
    reply: FastifyReply,
    { primary }: NotPrimaryError,
  ): Promise<Buffer> => {
    if (request.headers[registryForwardedHeader] !== undefined)
      throw new RegistryError(50003, "The registries disagree about their leader. Try again in a few seconds.");
    const tls = certificate && (() => certificate.clientTls);
    const how = { tls, timeoutMs: limits.forwardedMsMax };
    const user = sessionOf(request).userAt?.(registryUrlOf(primary));
    const { status, body, offset } = await forwardToPrimary(request, textOf(request), primary, how, user);
    // Whoever registers a schema here finds it here.
    if (offset !== undefined) await registry.caughtUp(offset);
    reply.code(status);
    return Buffer.from(body);
  };
  const route: AddRegistryRoute = (method, url, response) => {
    server.route({
      method,
      url,
      async handler(request, reply) {
        const call = new RegistryRestRequest(request, registry, sessionOf(request).permissions);
        const record = (status: number, result?: unknown): void => {
          const change = describeRegistryChange(`${method} ${url}`, call, result);
          if (change !== undefined) recordChange(request, { ...change, result: resultOfStatus(status) });
        };
        try {
          const result = await response(call);
          if (call.hasChanged) record(200, result);
          const body = encodeResponseBody(result);
          if (method !== "GET") reply.header(schemasOffsetHeader, registry.nextOffset);
          return body;
        } catch (error) {
          if (error instanceof NotPrimaryError) return passOn(request, reply, error);
          record(toRegistryErrorResponse(error).status);
          throw error;
        }
      },
    });
  };
  for (const serve of inContexts) {
    serve(route);
    serve((method, path, response) => route(method, `/contexts/:context${path}`, response));
  }
  serveSchemaContextRoutes(route);
  server.get("/", async () => encodeResponseBody({}));
  return server;
}

function parsed(text: string): unknown {
  try {
    return parseRoundedJson(text);
  } catch (error) {
    const reason = messageOf(error);
    throw new RegistryError(400, `The body is not valid JSON: ${reason}`);
  }
}
