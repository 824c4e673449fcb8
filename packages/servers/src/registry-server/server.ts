/** The HTTP API of Confluent's registry in front of a registry. */
import { createServer } from "node:http";
import { OtherPrimary, type Registry, RegistryError } from "@samsa/registry/server";
import Fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import { httpsServer } from "../http-security/https-server.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { RegistryCall } from "./call.ts";
import { serveCompatibility } from "./endpoints/compatibility.ts";
import { serveContexts } from "./endpoints/contexts.ts";
import { serveSchemas } from "./endpoints/schemas.ts";
import { serveSettings } from "./endpoints/settings.ts";
import { serveSubjects } from "./endpoints/subjects.ts";
import { serveVersions } from "./endpoints/versions.ts";
import { failureOf } from "./failure.ts";
import { forward, forwardedHeader, offsetHeader } from "./forward.ts";
import { refuseForeignPages } from "./guard.ts";
import { type RegistryLimits, usualLimits } from "./limits.ts";
import { registryJson } from "./media-type.ts";
import { bodyOf, type Route } from "./routes.ts";
import type { RegistryVisit, SignIn } from "./sign-in.ts";

export interface RegistryServerOptions {
  /** Not closed together with the server. */
  readonly registry: Registry;
  readonly signIn: SignIn;
  /** If set, the server uses HTTPS. */
  readonly certificate?: ServerCertificate | undefined;
  /** The host names that it answers to, besides addresses; undefined for all. */
  readonly ownNames?: readonly string[] | undefined;
  readonly limits?: Partial<RegistryLimits>;
}

/** They exist in each context, too: `/contexts/.team/subjects`. */
const inContexts = [serveSubjects, serveVersions, serveSchemas, serveSettings, serveCompatibility];

/** No route has a schema of fastify's, whose validation is as large as the rest of it. */
const notNeeded = (): never => {
  throw new Error("No route has a schema.");
};

export function createRegistryServer(options: RegistryServerOptions): FastifyInstance {
  const { registry, signIn, certificate, ownNames, limits: ownLimits = {} } = options;
  const limits = { ...usualLimits, ...ownLimits };
  const server = Fastify({
    bodyLimit: limits.bodyBytesMax,
    requestTimeout: limits.requestMsMax,
    forceCloseConnections: true,
    // A subject may have 1000 characters, each of which may take nine in a path.
    routerOptions: { maxParamLength: 9000, ignoreTrailingSlash: true },
    schemaController: { compilersFactory: { buildValidator: notNeeded, buildSerializer: notNeeded } },
    serverFactory: (answer) => {
      const http = certificate === undefined ? createServer(answer) : httpsServer(certificate, answer);
      http.maxConnections = limits.connectionsMax;
      return http;
    },
  });
  const bodies = new WeakMap<FastifyRequest, string>();
  const visits = new WeakMap<FastifyRequest, RegistryVisit>();
  server.addHook("onRequest", async ({ raw }, reply) => {
    // Clients send several types, and curl sends every body as a form. All bodies are parsed as JSON.
    raw.headers["content-type"] = registryJson;
    reply.header("content-type", registryJson);
  });
  refuseForeignPages(server, ownNames);
  server.addHook("onRequest", async (request, reply) => {
    // Probes need no login.
    if (request.routeOptions.url === "/") return;
    // The header is only sent with a rejection; it names the supported authentication scheme.
    reply.header("www-authenticate", 'Basic realm="registry", charset="UTF-8"');
    const visit = await signIn(request);
    reply.removeHeader("www-authenticate");
    visits.set(request, visit);
    reply.raw.once("close", () => visit[Symbol.dispose]());
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(registryJson, { parseAs: "string" }, async (request: FastifyRequest, text: string) => {
    bodies.set(request, text);
    return text.trim() === "" ? undefined : parsed(text);
  });
  const passOn = async (request: FastifyRequest, reply: FastifyReply, { primary }: OtherPrimary): Promise<Buffer> => {
    if (request.headers[forwardedHeader] !== undefined)
      throw new RegistryError(50003, "Registries disagree about who carries out changes. Try again in a few seconds.");
    const tls = certificate && (() => certificate.clientTls);
    const how = { tls, answerMsMax: limits.forwardedMsMax };
    const visit = visits.get(request);
    const { status, body, offset } = await forward(request, bodies.get(request) ?? "", primary, how, visit);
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
        const visit = visits.get(request);
        if (visit === undefined) throw new Error("Nobody has signed in for this request.");
        try {
          const body = bodyOf(await answer(new RegistryCall(request, registry, visit.rights)));
          if (method !== "GET") reply.header(offsetHeader, registry.nextOffset);
          return body;
        } catch (error) {
          if (error instanceof OtherPrimary) return passOn(request, reply, error);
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
  server.setErrorHandler((error, _, reply) => {
    const { status, failure } = failureOf(error);
    return reply.code(status).header("content-type", registryJson).send(bodyOf(failure));
  });
  server.setNotFoundHandler(() => {
    throw new RegistryError(404, "HTTP 404 Not Found");
  });
  return server;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const reason = Error.isError(error) ? error.message : String(error);
    throw new RegistryError(400, `The body is no JSON: ${reason}`);
  }
}
