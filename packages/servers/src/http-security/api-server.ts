/**
 * The HTTP server of the registry, the Connect worker, the SQL server and the catalog of tables: TLS, limits, the checks
 * of host and origin, the login, `/healthz` and error responses. Each request passes them before its route.
 */

import { isUtf8 } from "node:buffer";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AuditedChange } from "@samsa/broker/audit-event";
import { keepHttpConnectionsAlive } from "@samsa/env";
import Fastify, { type FastifyInstance, type FastifyRequest } from "fastify";
import type { ServerAudit } from "../audit/server-audit.ts";
import { crossOriginError } from "./cross-origin.ts";
import { forwardedForHeader } from "./forwarded-for-header.ts";
import { HttpError } from "./http-error.ts";
import { createHttpsServer } from "./https-server.ts";
import type { ServerCertificate } from "./server-certificate.ts";

export interface HttpSecurityOptions {
  /** If set, the server uses HTTPS. */
  readonly certificate?: ServerCertificate | undefined;
  /** The host names that requests may have, besides `localhost` and IP addresses; undefined for all. */
  readonly ownNames?: readonly string[] | undefined;
  /** The key or the option that sets `ownNames`, for messages. */
  readonly hostsSetting?: string;
  readonly audit?: ServerAudit;
}

interface ApiLimits {
  readonly bodyBytesMax: number;
  readonly connectionsMax: number;
  /** How long a client may take to send a request; undefined if requests may be streams. */
  readonly requestMsMax?: number;
}

export interface ApiServerOptions<Session extends Disposable> extends HttpSecurityOptions {
  /** The realm of HTTP Basic. */
  readonly realm: string;
  readonly limits: ApiLimits;
  readonly router: { readonly maxParamLength: number; readonly ignoreTrailingSlash?: boolean };
  /** The routes that need no login, besides `/healthz`. */
  readonly publicRoutes: readonly string[];
  /** The session is disposed when the response has ended. */
  logIn(request: FastifyRequest): Promise<Session>;
  /** The media type of error responses. All bodies are parsed as this type, because curl sends each as a form. */
  readonly contentType: string;
  parseBody(text: string): unknown;
  errorResponse(error: unknown, request: FastifyRequest): { readonly status: number; readonly body: string };
  /** Returns the message for an unknown route. */
  notFound(request: FastifyRequest): string;
  /** Replaces the server for HTTP/1.1. */
  readonly createServer?: (listener: RequestListener) => Server;
}

export interface ApiServer<Session> {
  readonly server: FastifyInstance;
  /** Throws for a public route. */
  sessionOf(request: FastifyRequest): Session;
  /** The body as it was sent, for forwarding. */
  textOf(request: FastifyRequest): string;
  /** Adds a change to the audit trail, with the user and the address of the request. */
  recordChange(request: FastifyRequest, change: AuditedChange): void;
}

const healthPath = "/healthz";

/** No route has a schema, and fastify's validation is as large as the rest of it. */
const notNeeded = (): never => {
  throw new Error("Routes must not declare a schema: fastify's schema compilers are not included.");
};

export function createApiServer<Session extends Disposable & { readonly userName?: string }>(
  options: ApiServerOptions<Session>,
): ApiServer<Session> {
  const { limits, certificate, ownNames, hostsSetting = "--hosts", contentType } = options;
  const server = Fastify({
    bodyLimit: limits.bodyBytesMax,
    forceCloseConnections: true,
    routerOptions: options.router,
    schemaController: { compilersFactory: { buildValidator: notNeeded, buildSerializer: notNeeded } },
    serverFactory: (listener) => {
      const http =
        options.createServer?.(listener) ??
        (certificate ? createHttpsServer(certificate, listener) : createServer(listener));
      http.maxConnections = limits.connectionsMax;
      http.requestTimeout = limits.requestMsMax ?? 0;
      return keepHttpConnectionsAlive(http);
    },
  });
  const sessions = new WeakMap<FastifyRequest, Session>();
  /** A closed socket has no address. */
  const addresses = new WeakMap<FastifyRequest, string | undefined>();
  const texts = new WeakMap<FastifyRequest, string>();
  const publicRoutes = new Set<string | undefined>([healthPath, ...options.publicRoutes]);
  server.addHook("onRequest", async (request, reply) => {
    request.raw.headers["content-type"] = contentType;
    addresses.set(request, request.socket.remoteAddress);
    const reason = crossOriginError(request, ownNames, hostsSetting);
    if (reason !== undefined) throw new HttpError(403, reason);
    if (publicRoutes.has(request.routeOptions.url)) return;
    // The header is only sent with a rejection; it names the supported authentication scheme.
    reply.header("www-authenticate", `Basic realm="${options.realm}", charset="UTF-8"`);
    const session = await options.logIn(request);
    reply.removeHeader("www-authenticate");
    sessions.set(request, session);
    // The client may have disconnected during the login.
    if (reply.raw.destroyed) session[Symbol.dispose]();
    else reply.raw.once("close", () => session[Symbol.dispose]());
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(contentType, { parseAs: "buffer" }, async (request: FastifyRequest, bytes: Buffer) => {
    if (!isUtf8(bytes)) throw new HttpError(400, "The body is not valid UTF-8.");
    const text = bytes.toString();
    texts.set(request, text);
    return options.parseBody(text);
  });
  server.setErrorHandler((error, request, reply) => {
    const { status, body } = options.errorResponse(error, request);
    // In bytes, because fastify would add a charset to the media type of a text.
    return reply.code(status).header("content-type", contentType).send(Buffer.from(body));
  });
  server.setNotFoundHandler((request) => {
    throw new HttpError(404, options.notFound(request));
  });
  server.get(healthPath, (_, reply) => reply.type("text/plain; charset=utf-8").send("ok\n"));
  return {
    server,
    sessionOf(request) {
      const session = sessions.get(request);
      if (session === undefined) throw new Error("This request is not authenticated.");
      return session;
    },
    recordChange: (request, change) =>
      options.audit?.({
        ...change,
        user: `User:${sessions.get(request)?.userName ?? "ANONYMOUS"}`,
        address: addresses.get(request) ?? "",
        forwardedFor: request.headers[forwardedForHeader]?.toString(),
      }),
    textOf: (request) => texts.get(request) ?? "",
  };
}

/** Resolves with the bound port. Rejects with the system's error. */
export async function listenOnAddress(
  server: FastifyInstance,
  address: { readonly host: string; readonly port: number },
): Promise<number> {
  await server.listen({ ...address });
  const [bound] = server.addresses();
  return typeof bound === "object" ? bound.port : address.port;
}
