/** Kafka Connect's REST API in front of a worker. What another worker has to carry out is forwarded to it. */
import { createServer } from "node:http";
import { ConnectError, OtherWorker, type Worker } from "@samsa/connect";
import Fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import { reasonToRefuse } from "../http-security/foreign-pages.ts";
import { httpsServer } from "../http-security/https-server.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import { type Answer, ConnectCall, type Look, ok, parsedBody, type Route } from "./call.ts";
import { serveConnectors } from "./endpoints/connectors.ts";
import { serveLoggers } from "./endpoints/loggers.ts";
import { serveOffsets } from "./endpoints/offsets.ts";
import { servePlugins } from "./endpoints/plugins.ts";
import { serveStates } from "./endpoints/states.ts";
import { failureOf } from "./failure.ts";
import { type ConnectLimits, usualLimits } from "./limits.ts";
import { forwardedHeader, jsonType, OtherWorkers } from "./other-workers.ts";
import type { ConnectVisit, SignIn } from "./sign-in.ts";
import { visibleTo } from "./viewer-responses.ts";

export interface ConnectServerOptions {
  /** Not closed together with the server. */
  readonly worker: Worker;
  readonly signIn: SignIn;
  readonly version: string;
  /** If set, the server uses HTTPS. */
  readonly certificate?: ServerCertificate | undefined;
  /** The host names that it answers to, besides addresses; undefined for all. */
  readonly ownNames?: readonly string[] | undefined;
  readonly limits?: Partial<ConnectLimits>;
}

/** Clients choose what they send by this version. */
const kafkaVersion = "4.3.1";

/** No route has a schema of fastify's, whose validation is as large as the rest of it. */
const notNeeded = (): never => {
  throw new Error("No route has a schema.");
};

export function createConnectServer(options: ConnectServerOptions): FastifyInstance {
  const { worker, signIn, certificate, ownNames, version, limits: ownLimits = {} } = options;
  const limits = { ...usualLimits, ...ownLimits };
  const server = Fastify({
    bodyLimit: limits.bodyBytesMax,
    requestTimeout: limits.requestMsMax,
    forceCloseConnections: true,
    routerOptions: { maxParamLength: 3000, ignoreTrailingSlash: true },
    schemaController: { compilersFactory: { buildValidator: notNeeded, buildSerializer: notNeeded } },
    serverFactory: (answer) => {
      const http = certificate === undefined ? createServer(answer) : httpsServer(certificate, answer);
      http.maxConnections = limits.connectionsMax;
      return http;
    },
  });
  const bodies = new WeakMap<FastifyRequest, string>();
  const visits = new WeakMap<FastifyRequest, ConnectVisit>();
  const others = new OtherWorkers(certificate && (() => certificate.clientTls));
  server.addHook("onRequest", async ({ raw, method, headers }) => {
    // curl sends every body as a form. All bodies are parsed as JSON.
    raw.headers["content-type"] = jsonType;
    const reason = reasonToRefuse({ method, headers }, ownNames);
    if (reason !== undefined) throw new ConnectError(403, reason);
  });
  server.addHook("onRequest", async (request, reply) => {
    // Probes need no login.
    if (request.routeOptions.url === "/health") return;
    // The header is only sent with a rejection; it names the supported authentication scheme.
    reply.header("www-authenticate", 'Basic realm="connect", charset="UTF-8"');
    const visit = await signIn(request);
    reply.removeHeader("www-authenticate");
    visits.set(request, visit);
    reply.raw.once("close", () => visit[Symbol.dispose]());
  });
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(jsonType, { parseAs: "string" }, async (request: FastifyRequest, text: string) => {
    bodies.set(request, text);
    return text.trim() === "" ? undefined : parsedBody(text);
  });
  const locationAt = (request: FastifyRequest, path: string): string =>
    `${certificate === undefined ? "http" : "https"}://${request.host}${path}`;
  const passOn = async (request: FastifyRequest, reply: FastifyReply, { worker: other }: OtherWorker) => {
    if (request.headers[forwardedHeader] !== undefined)
      throw new ConnectError(
        409,
        "The workers are electing the one that carries out changes. Try again in a few seconds.",
      );
    if (other.url === worker.group.own?.url)
      throw new ConnectError(
        500,
        `Several workers have the address ${other.url}, so changes cannot be forwarded. Each needs its own: set --host (samsa.connect.host for a node's worker) to an address that others can reach, or --endpoint.`,
      );
    const { user = {} } = visits.get(request) ?? {};
    const { status, body, headers } = await others.passOn(request, bodies.get(request) ?? "", other, user);
    // Whoever changes a connector here finds the change here.
    await worker.storage.configurationsCaughtUp();
    reply.code(status);
    const location = headers.location === undefined ? null : URL.parse(headers.location);
    if (location !== null) reply.header("location", locationAt(request, location.pathname));
    return body === "" ? reply.send() : reply.header("content-type", jsonType).send(Buffer.from(body));
  };
  const route: Route = (method, url, answer) => {
    server.route({
      method,
      url,
      async handler(request, reply) {
        // To check a configuration the worker connects to what it names, with its own secrets.
        const visit = visits.get(request);
        if (visit === undefined) throw new Error("Nobody has signed in for this request.");
        await visit.rights(method === "GET" ? "DESCRIBE" : "ALTER");
        const look: Look = (path) => {
          const isForwarded = request.headers[forwardedHeader] !== undefined;
          const workers = worker.group.workers.filter(({ url: each }) => each !== worker.group.own?.url);
          return others.look(path, isForwarded ? [] : workers, request, visit.user);
        };
        let answered: Answer;
        try {
          answered = await answer(new ConnectCall(request, worker, look));
        } catch (error) {
          if (error instanceof OtherWorker) return passOn(request, reply, error);
          throw error;
        }
        const { status, location } = answered;
        const body = method === "GET" ? await visibleTo(visit.rights, answered.body, worker.plugins) : answered.body;
        reply.code(status);
        if (location !== undefined) reply.header("location", locationAt(request, location));
        if (body === null) return reply.send();
        return reply.header("content-type", jsonType).send(Buffer.from(JSON.stringify(body)));
      },
    });
  };
  for (const serve of [serveConnectors, serveStates, serveOffsets, servePlugins, serveLoggers]) serve(route);
  route("GET", "/", async () =>
    ok({ version: kafkaVersion, commit: `samsa-${version}`, kafka_cluster_id: await worker.clusterId() }),
  );
  server.get("/health", async () => ({
    status: "healthy",
    message: "Worker has completed startup and is ready to handle requests.",
  }));
  server.setErrorHandler((error, _, reply) => {
    const { status, failure } = failureOf(error);
    return reply
      .code(status)
      .header("content-type", jsonType)
      .send(Buffer.from(JSON.stringify(failure)));
  });
  server.setNotFoundHandler(() => {
    throw new ConnectError(404, "HTTP 404 Not Found");
  });
  return server;
}
