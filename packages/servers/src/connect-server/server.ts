/** Kafka Connect's REST API in front of a worker. What another worker has to carry out is forwarded to it. */

import { ConnectError, OtherWorker, type Worker } from "@samsa/connect";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { createApiServer, type HttpOptions } from "../http-security/api-server.ts";
import { type Answer, ConnectCall, type Look, ok, parsedBody, type Route } from "./call.ts";
import { serveConnectors } from "./endpoints/connectors.ts";
import { serveLoggers } from "./endpoints/loggers.ts";
import { serveOffsets } from "./endpoints/offsets.ts";
import { servePlugins } from "./endpoints/plugins.ts";
import { serveStates } from "./endpoints/states.ts";
import { failureOf } from "./failure.ts";
import { type ConnectLimits, usualLimits } from "./limits.ts";
import { forwardedHeader, jsonType, OtherWorkers } from "./other-workers.ts";
import type { SignIn } from "./sign-in.ts";
import { visibleTo } from "./viewer-responses.ts";

export interface ConnectServerOptions extends HttpOptions {
  /** Not closed together with the server. */
  readonly worker: Worker;
  readonly signIn: SignIn;
  readonly version: string;
  readonly limits?: Partial<ConnectLimits>;
}

/** Clients choose what they send by this version. */
const kafkaVersion = "4.3.1";

export function createConnectServer(options: ConnectServerOptions): FastifyInstance {
  const { worker, signIn, certificate, version, limits: ownLimits = {} } = options;
  const limits = { ...usualLimits, ...ownLimits };
  const { server, sessionOf, textOf } = createApiServer({
    ...options,
    realm: "connect",
    limits,
    router: { maxParamLength: 3000, ignoreTrailingSlash: true },
    publicRoutes: ["/health"],
    logIn: signIn,
    contentType: jsonType,
    parseBody: (text) => (text.trim() === "" ? undefined : parsedBody(text)),
    errorResponse(error) {
      const { status, failure } = failureOf(error);
      return { status, body: JSON.stringify(failure) };
    },
    notFound: () => "HTTP 404 Not Found",
  });
  const others = new OtherWorkers(certificate && (() => certificate.clientTls));
  const locationAt = (request: FastifyRequest, path: string): string =>
    `${certificate === undefined ? "http" : "https"}://${request.host}${path}`;
  const passOn = async (request: FastifyRequest, reply: FastifyReply, { worker: other }: OtherWorker) => {
    if (request.headers[forwardedHeader] !== undefined)
      throw new ConnectError(
        409,
        "The workers are electing a leader. Try again in a few seconds.",
      );
    if (other.url === worker.group.own?.url)
      throw new ConnectError(
        500,
        `Several workers have the address ${other.url}, so changes cannot be forwarded. Each needs its own: set samsa.connect.host of its node to an address that others can reach, or use samsa connect worker --host or --endpoint.`,
      );
    const { user } = sessionOf(request);
    const { status, body, headers } = await others.passOn(request, textOf(request), other, user);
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
        const visit = sessionOf(request);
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
  return server;
}
