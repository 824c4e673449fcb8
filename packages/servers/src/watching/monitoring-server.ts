/**
 * Serves `/metrics` and `/metrics/clients` (the clients' own metrics) for Prometheus, and `/healthz` and `/readyz` for
 * orchestrators and load balancers. The node's own process responds, so a response proves that its event loop is
 * running.
 */

import { createHash, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { KafkaNode } from "@samsa/broker";
import { findDisallowedHost } from "@samsa/console/foreign-host";
import { keepHttpConnectionsAlive } from "@samsa/env";
import type { ReadinessOptions } from "../cores/broker-view.ts";
import { monitoringPaths } from "./monitoring-paths.ts";
import { ProcessMonitor } from "./process-monitor.ts";

/** Concurrent requests for metrics. */
const looksMax = 4;

export interface MonitoringAccess {
  /** The bearer token for `/metrics`; undefined if none is set. */
  readonly token: string | undefined;
  /** Whether some clients lack the permission to see all topics. Then `/metrics` requires the token. */
  readonly isSecured: boolean;
  /** The accepted host names, besides IP addresses and `localhost`; undefined accepts any. */
  readonly names: readonly string[] | undefined;
}

export interface MonitoringOptions {
  /** Whether the console serves the other paths of the port. */
  readonly isPortShared?: boolean;
  readonly node: Pick<KafkaNode, "metrics" | "clientMetrics"> & {
    reasonsAgainstReadiness(options: ReadinessOptions): readonly string[] | Promise<readonly string[]>;
  };
  readonly access: MonitoringAccess;
}

interface TestResponse {
  readonly status: number;
  /** Full sentences. */
  readonly reasons: readonly string[];
}

export function createMonitoringServer({ node, access, isPortShared }: MonitoringOptions): Server {
  const metrics = new ProcessMonitor();
  let looks = 0;

  async function sendMetrics(
    request: IncomingMessage,
    response: ServerResponse,
    page: () => Promise<AsyncIterable<string> | undefined>,
  ): Promise<void> {
    const refusal = refusalOf(request, access);
    if (refusal !== undefined) {
      response.setHeader("www-authenticate", 'Bearer realm="samsa"');
      send(request, response, refusal);
      return;
    }
    const pieces = looks < looksMax ? await page() : undefined;
    if (pieces === undefined) {
      send(request, response, {
        status: 503,
        reasons: ["The node is starting or stopping, or there are too many concurrent requests for metrics."],
      });
      return;
    }
    looks++;
    response.setHeader("content-type", "text/plain; version=0.0.4; charset=utf-8");
    // An error only means that the client has disconnected early.
    await pipeline(Readable.from(pieces), response).catch(() => {});
    looks--;
  }

  async function sendReadiness(request: IncomingMessage, response: ServerResponse, query = ""): Promise<void> {
    const has = (name: string) => new URLSearchParams(query).has(name);
    const options = { caughtUp: has("caught-up"), othersInSync: has("others-in-sync") };
    const reasons = await node.reasonsAgainstReadiness(options);
    send(request, response, { status: reasons.length === 0 ? 200 : 503, reasons });
  }

  const server = createServer((request, response) => {
    const [path = "", query] = (request.url ?? "").split("?");
    response.setHeader("cache-control", "no-store");
    response.setHeader("x-content-type-options", "nosniff");
    // A load balancer reuses the connection for the console's pages. The redirect leads to another connection.
    if (isPortShared && !monitoringPaths.includes(path)) {
      const location = `.${request.url?.slice(Math.max(0, path.lastIndexOf("/")))}`;
      response.writeHead(307, { location, connection: "close" }).end();
    } else if (findDisallowedHost(request.headers, access.names) !== undefined)
      send(request, response, {
        status: 403,
        reasons: ["The host name in the request is not allowed. Use the node's address."],
      });
    else if (request.method !== "GET" && request.method !== "HEAD")
      send(request, response, { status: 405, reasons: ["Only GET is supported."] });
    else if (path === "/metrics") void sendMetrics(request, response, async () => node.metrics(await metrics.look()));
    else if (path === "/metrics/clients") void sendMetrics(request, response, async () => node.clientMetrics());
    else if (path === "/healthz") send(request, response, { status: 200, reasons: [] });
    else if (path === "/readyz") void sendReadiness(request, response, query);
    else
      send(request, response, { status: 404, reasons: [`Not found. Available paths: ${monitoringPaths.join(", ")}.`] });
  });
  return keepHttpConnectionsAlive(server);
}

function send({ headers }: IncomingMessage, response: ServerResponse, { status, reasons }: TestResponse): void {
  const isJson = headers.accept?.includes("json") === true;
  response.statusCode = status;
  response.setHeader("content-type", isJson ? "application/json" : "text/plain; charset=utf-8");
  response.end(isJson ? JSON.stringify({ ok: status === 200, reasons }) : `${reasons.join("\n") || "ok"}\n`);
}

function refusalOf({ headers }: IncomingMessage, { token, isSecured }: MonitoringAccess): TestResponse | undefined {
  if (token === undefined) {
    if (!isSecured) return undefined;
    return {
      status: 401,
      reasons: ["This node requires authentication: /metrics needs a token, which is set with samsa.metrics.token."],
    };
  }
  const given = /^Bearer +(\S+)$/i.exec(headers.authorization ?? "")?.[1] ?? "";
  return timingSafeEqual(digest(given), digest(token))
    ? undefined
    : { status: 401, reasons: ["The bearer token is missing or does not match samsa.metrics.token."] };
}

/** Hashed, because the constant-time comparison needs buffers of equal length. */
function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
