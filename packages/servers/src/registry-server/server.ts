/** The HTTP API of Confluent's registry in front of a registry. */

import { NotPrimaryError, type Registry, RegistryError } from "@samsa/registry/server";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { createApiServer, type HttpOptions } from "../http-security/api-server.ts";
import { RegistryCall } from "./call.ts";
import { serveCompatibility } from "./endpoints/compatibility.ts";
import { serveContexts } from "./endpoints/contexts.ts";
import { serveSchemas } from "./endpoints/schemas.ts";
import { serveSettings } from "./endpoints/settings.ts";
import { serveSubjects } from "./endpoints/subjects.ts";
import { serveVersions } from "./endpoints/versions.ts";
import { failureOf } from "./failure.ts";
import { forward, forwardedHeader, offsetHeader } from "./forward.ts";
import { type RegistryLimits, usualLimits } from "./limits.ts";
import { registryJson } from "./media-type.ts";
import { bodyOf, type Route } from "./routes.ts";
import type { SignIn } from "./sign-in.ts";

export interface RegistryServerOptions extends HttpOptions {
  /** Not closed together with the server. */
  readonly registry: Registry;
  readonly signIn: SignIn;
  readonly limits?: Partial<RegistryLimits>;
}

/** They exist in each context, too: `/contexts/.team/subjects`. */
const inContexts = [serveSubjects, serveVersions, serveSchemas, serveSettings, serveCompatibility];

export function createRegistryServer(options: RegistryServerOptions): FastifyInstance {
  const { registry, signIn, certificate, limits: ownLimits = {} } = options;
  const limits = { ...usualLimits, ...ownLimits };
  const { server, sessionOf, textOf } = createApiServer({
    ...options,
    realm: "registry",
    limits,
    // A subject may have 1000 characters, each of which may take nine in a path.
    router: { maxParamLength: 9000, ignoreTrailingSlash: true },
    publicRoutes: ["/"],
    logIn: signIn,
    contentType: registryJson,
    parseBody: (text) => (text.trim() === "" ? undefined : parsed(text)),
    errorResponse(error) {
      const { status, failure } = failureOf(error);
      return { status, body: JSON.stringify(failure) };
    },
    notFound: () => "HTTP 404 Not Found",
  });
  server.addHook("onRequest", async (_, reply) => void reply.header("content-type", registryJson));
  const passOn = async (
    request: FastifyRequest,
    reply: FastifyReply,
    { primary }: NotPrimaryError,
  ): Promise<Buffer> => {
    if (request.headers[forwardedHeader] !== undefined)
      throw new RegistryError(50003, "The registries disagree about their leader. Try again in a few seconds.");
    const tls = certificate && (() => certificate.clientTls);
    const how = { tls, answerMsMax: limits.forwardedMsMax };
    const { status, body, offset } = await forward(request, textOf(request), primary, how, sessionOf(request));
    // Whoever registers a schema here finds it here.
    if (offset !== undefined) await registry.caughtUp(offset);
    reply.code(status);
    return Buffer.from(body);
  };
  const route: Route = (method, url, answer) => {
    server.route({
      method,
      url,
      async handler(request, reply) {
        try {
          const body = bodyOf(await answer(new RegistryCall(request, registry, sessionOf(request).rights)));
          if (method !== "GET") reply.header(offsetHeader, registry.nextOffset);
          return body;
        } catch (error) {
          if (error instanceof NotPrimaryError) return passOn(request, reply, error);
          throw error;
        }
      },
    });
  };
  for (const serve of inContexts) {
    serve(route);
    serve((method, path, answer) => route(method, `/contexts/:context${path}`, answer));
  }
  serveContexts(route);
  server.get("/", async () => bodyOf({}));
  return server;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const reason = messageOf(error);
    throw new RegistryError(400, `The body is not valid JSON: ${reason}`);
  }
}
