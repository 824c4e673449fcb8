/**
 * The console's HTTP server: the page's files, and the API for the cluster. It only uses the client, so it works with
 * any Kafka cluster.
 */
import { readFile } from "node:fs/promises";
import type { RequestListener, Server } from "node:http";
import { join } from "node:path";
import fastifyStatic from "@fastify/static";
import fastifyWebsocket from "@fastify/websocket";
import Fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import { registerClusterRoutes } from "./cluster-routes.ts";
import { serveCompressedAssets } from "./compressed-assets.ts";
import type { ConsoleContext, SharedConsoleContext } from "./context.ts";
import { registerOriginCheck } from "./guard.ts";
import { readBrokerSimulatorBundle } from "./offline-introduction.ts";
import { createSharedSessionResolver, requireSession } from "./sign-in/access.ts";
import { ClusterSessions, type SessionExchange } from "./sign-in/cluster-sessions.ts";
import type { IdentityProviderSettings } from "./sign-in/identity-provider.ts";
import type { Authenticator } from "./sign-in/sessions.ts";
import { registerSignInRoutes, type SingleSignOn } from "./sign-in/sign-in-routes.ts";

/** Enough for a produced record with the brokers' default size limit, in base64. */
const bodyBytesMax = 16 * 1024 * 1024;

/** Only scripts and styles of the page itself are allowed, whatever is stored in the topics. */
const contentPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'self'",
  "worker-src 'self' blob:",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

/** Operations and feeds validate their own input. Fastify's validator is as large as the rest of Fastify. */
const notNeeded = (): never => {
  throw new Error("The console's routes must not declare Fastify schemas.");
};

interface PageOptions {
  /** The directory with the built page. */
  readonly pagesDirectory: string;
  /** Host names of the console besides `localhost` and IP addresses, with a port if a proxy uses one. */
  readonly allowedHosts?: readonly string[];
  /** Whether the nearest proxy's `X-Forwarded-For` and `X-Forwarded-Proto` are trusted. */
  readonly isBehindProxy?: boolean | undefined;
  /** Creates the server for HTTPS. */
  readonly createServer?: ((response: RequestListener) => Server) | undefined;
}

/** All users share one login. */
interface OneLogin {
  readonly context: ConsoleContext;
}

/** Each user signs in. */
interface OwnLogins {
  readonly authenticator: Authenticator;
  readonly shared: SharedConsoleContext;
  /** Undefined without single sign-on. */
  readonly identityProvider?: IdentityProviderSettings | undefined;
  readonly takesOnlyTokens?: boolean | undefined;
  /** Undefined without a node. */
  readonly exchange?: SessionExchange | undefined;
}

export type ConsoleServerOptions = PageOptions & (OneLogin | OwnLogins);

export async function createConsoleServer(options: ConsoleServerOptions): Promise<FastifyInstance> {
  const { pagesDirectory, allowedHosts = [], isBehindProxy = false, createServer } = options;
  const server = Fastify({
    bodyLimit: bodyBytesMax,
    trustProxy: isBehindProxy && ((_address: string, hop: number) => hop === 0),
    schemaController: { compilersFactory: { buildValidator: notNeeded, buildSerializer: notNeeded } },
    ...(createServer && { serverFactory: createServer }),
  });
  server.addHook("onSend", async (_, reply) => {
    reply.header("content-security-policy", contentPolicy);
    reply.header("x-content-type-options", "nosniff");
    reply.header("referrer-policy", "no-referrer");
    reply.header("cross-origin-resource-policy", "same-origin");
  });
  // Registered before the guard, because it closes the sockets of rejected WebSockets.
  await server.register(fastifyWebsocket, { options: { maxPayload: 1024 * 1024 } });
  registerOriginCheck(server, allowedHosts);
  const sessions =
    "shared" in options
      ? new ClusterSessions(options.authenticator, options.shared, options.exchange)
      : options.context;
  const { clusters } = "shared" in options ? options.shared : options.context;
  const singleSignOn = "shared" in options ? await loadSingleSignOn(options) : undefined;
  const ownSessions = sessions instanceof ClusterSessions ? sessions : undefined;
  registerSignInRoutes(server, ownSessions, isBehindProxy, clusters, singleSignOn);
  await server.register(async (inside) => {
    registerClusterRoutes(
      inside,
      sessions instanceof ClusterSessions ? requireSession(inside, sessions) : createSharedSessionResolver(sessions),
    );
  });
  // One route for each file, because the URL of a view may have characters that are invalid in a file name.
  await server.register(fastifyStatic, { root: pagesDirectory, wildcard: false, index: false });
  await serveCompressedAssets(server, pagesDirectory);
  const introduction = join(pagesDirectory, "introduction.html");
  const page = join(pagesDirectory, "index.html");
  server.get("/introduction", (request, reply) => sendPage(request, reply, introduction));
  let engine: string | undefined;
  server.get("/introduction/engine.js", (_, reply) => {
    engine ??= readBrokerSimulatorBundle(pagesDirectory);
    return reply.type("text/javascript; charset=utf-8").send(engine);
  });
  // Every other path is a view of the page, except for files of a page that is older than this server.
  server.setNotFoundHandler((request, reply) =>
    request.method === "GET" && !request.url.startsWith("/assets/")
      ? sendPage(request, reply, page)
      : reply.code(404).send({}),
  );
  return server;
}

async function loadSingleSignOn({
  identityProvider,
  shared,
  takesOnlyTokens = false,
}: OwnLogins): Promise<SingleSignOn | undefined> {
  if (identityProvider === undefined) return undefined;
  const { IdentityProvider } = await import("./sign-in/identity-provider.ts");
  return { provider: new IdentityProvider(identityProvider, shared.clock), isOnlyLogin: takesOnlyTokens };
}

/**
 * The page's links to its files are relative to the console's root, which may be below a path of a proxy. So the
 * relative path depends on the depth of the view's URL.
 */
async function sendPage({ url }: FastifyRequest, reply: FastifyReply, path: string): Promise<FastifyReply> {
  const page = await readFile(path, "utf8");
  const depth = (url.split("?")[0] ?? "").split("/").length - 2;
  return reply.type("text/html; charset=utf-8").send(page.replaceAll('="./', `="${"../".repeat(depth) || "./"}`));
}
