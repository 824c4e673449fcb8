/** Kafka Connect's REST API in front of a worker. What another worker has to carry out is forwarded to it. */

import { ConnectError, NotOwnerError, toStringMap, type Worker } from "@samsa/connect";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { describeConnectChange } from "../audit/connect-changes.ts";
import { resultOfStatus } from "../audit/server-audit.ts";
import { createApiServer, type HttpSecurityOptions } from "../http-security/api-server.ts";
import {
  type AddConnectRoute,
  ConnectRestRequest,
  okResponse,
  type PeerWorkerQuery,
  parseJsonBody,
  type RestResponse,
} from "./call.ts";
import { findDeployedConnectors, isDeployerRequest, requireConfinedConnector } from "./deployed-connectors.ts";
import { serveConnectors } from "./endpoints/connectors.ts";
import { serveCopies } from "./endpoints/copies.ts";
import { serveLoggers } from "./endpoints/loggers.ts";
import { serveConnectorOffsets } from "./endpoints/offsets.ts";
import { servePlugins } from "./endpoints/plugins.ts";
import { serveConnectorStates } from "./endpoints/states.ts";
import { toConnectErrorResponse } from "./failure.ts";
import { type ConnectLimits, defaultConnectLimits } from "./limits.ts";
import type { Authenticator } from "./login.ts";
import { connectForwardedHeader, jsonMediaType, PeerWorkerClient } from "./other-workers.ts";
import { findOwnedConnectors, isOwnerRequest } from "./owned-connectors.ts";
import { workerUserPath } from "./permissions.ts";
import { redactSecretsForViewer } from "./viewer-responses.ts";

export interface ConnectServerOptions extends HttpSecurityOptions {
  /** Not closed together with the server. */
  readonly worker: Worker;
  readonly authenticate: Authenticator;
  readonly version: string;
  readonly limits?: Partial<ConnectLimits>;
}

interface ConnectorAccess {
  readonly isVisible: (connector: string) => boolean;
  /** The user has deployed all visible connectors, so their secrets and failures are the user's own. */
  readonly isDeployer: boolean;
}

/** Clients choose what they send by this version. */
const kafkaVersion = "4.3.1";

export function createConnectServer(options: ConnectServerOptions): FastifyInstance {
  const { worker, authenticate, certificate, version, limits: ownLimits = {} } = options;
  const limits = { ...defaultConnectLimits, ...ownLimits };
  const { server, sessionOf, textOf, recordChange } = createApiServer({
    ...options,
    realm: "connect",
    limits,
    router: { maxParamLength: 3000, ignoreTrailingSlash: true },
    publicRoutes: ["/health"],
    logIn: authenticate,
    contentType: jsonMediaType,
    parseBody: (text) => {
      const body = text.trim() === "" ? undefined : parseJsonBody(text);
      // kc sends a configuration to validate as a JSON text within a JSON text.
      return typeof body === "string" && body.trimStart().startsWith("{") ? parseJsonBody(body) : body;
    },
    errorResponse(error) {
      const { status, failure } = toConnectErrorResponse(error);
      return { status, body: JSON.stringify(failure) };
    },
    notFound: () => "HTTP 404 Not Found",
  });
  const others = new PeerWorkerClient(certificate && (() => certificate.clientTls));
  const locationAt = (request: FastifyRequest, path: string): string =>
    `${certificate === undefined ? "http" : "https"}://${request.host}${path}`;
  const passOn = async (request: FastifyRequest, reply: FastifyReply, { worker: other }: NotOwnerError) => {
    if (request.headers[connectForwardedHeader] !== undefined)
      throw new ConnectError(409, "The workers are electing a leader. Try again in a few seconds.");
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
    return body === "" ? reply.send() : reply.header("content-type", jsonMediaType).send(Buffer.from(body));
  };
  const authorize = async (request: FastifyRequest, route: string): Promise<ConnectorAccess> => {
    const { permissions, ownedNames, deployedNames } = sessionOf(request);
    try {
      // To check a configuration the worker connects to what it names, with its own secrets.
      await permissions(route.startsWith("GET ") ? "DESCRIBE" : "ALTER");
      return { isVisible: () => true, isDeployer: false };
    } catch (refusal) {
      if (!(refusal instanceof ConnectError)) throw refusal;
      const isOfOwner = isOwnerRequest(route, request.body);
      if (!isOfOwner && !isDeployerRequest(route)) throw refusal;
      const { name } = request.params as { readonly name?: string };
      // Before its first deploy, an application has no connector. So a list can name one that is planned.
      const { planned = [] } = request.query as { readonly planned?: string | readonly string[] };
      const names = name === undefined ? worker.names.concat(planned) : [name];
      const deployed = await findDeployedConnectors(names, deployedNames);
      if (deployed.length > 0 && route === "PUT /connectors/:name/config")
        await requireConfinedConnector(toStringMap(request.body), deployedNames);
      const owned = isOfOwner ? await findOwnedConnectors(worker, names, ownedNames) : [];
      const visible = new Set([...deployed, ...owned]);
      if (visible.size > 0)
        return {
          isVisible: (connector) => visible.has(connector),
          isDeployer: owned.every((each) => deployed.includes(each)),
        };
      if (!isOfOwner) throw refusal;
      throw new ConnectError(403, `${refusal.message} The user is not the owner of ${name ?? "any connector"} either.`);
    }
  };
  const route: AddConnectRoute = (method, url, respond) => {
    server.route({
      method,
      url,
      async handler(request, reply) {
        const session = sessionOf(request);
        const record = (status: number): void => {
          const change = describeConnectChange(`${method} ${url}`, request);
          if (change !== undefined) recordChange(request, { ...change, result: resultOfStatus(status) });
        };
        const look: PeerWorkerQuery = (path) => {
          const isForwarded = request.headers[connectForwardedHeader] !== undefined;
          const workers = worker.group.workers.filter(({ url: each }) => each !== worker.group.own?.url);
          return others.look(path, isForwarded ? [] : workers, request, session.user);
        };
        let responded: RestResponse;
        let access: ConnectorAccess;
        try {
          access = await authorize(request, `${method} ${url}`);
          responded = await respond(
            new ConnectRestRequest(request, worker, look, session.requireRead, access.isVisible),
          );
        } catch (error) {
          // The worker that executes a change records it.
          if (error instanceof NotOwnerError) return passOn(request, reply, error);
          record(toConnectErrorResponse(error).status);
          throw error;
        }
        const { status, location } = responded;
        record(status);
        const body =
          method === "GET" && !access.isDeployer
            ? await redactSecretsForViewer(session.permissions, responded.body, worker.plugins)
            : responded.body;
        reply.code(status);
        if (location !== undefined) reply.header("location", locationAt(request, location));
        if (body === null) return reply.send();
        return reply.header("content-type", jsonMediaType).send(Buffer.from(JSON.stringify(body)));
      },
    });
  };
  for (const serve of [
    serveConnectors,
    serveConnectorStates,
    serveConnectorOffsets,
    serveCopies,
    servePlugins,
    serveLoggers,
  ])
    serve(route);
  route("GET", "/", async () =>
    okResponse({ version: kafkaVersion, commit: `samsa-${version}`, kafka_cluster_id: await worker.clusterId() }),
  );
  server.get(workerUserPath, async (request) => ({ name: sessionOf(request).userName }));
  server.get("/health", async () => ({
    status: "healthy",
    message: "Worker has completed startup and is ready to handle requests.",
  }));
  return server;
}
