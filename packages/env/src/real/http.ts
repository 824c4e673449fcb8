/**
 * The real HTTP transport: `node:http`, which is loaded when it is first used, for a fast start. `fetch` has no option
 * for trusted authorities, and takes almost twice the CPU time for a gigabyte.
 */
import type { Agent, IncomingMessage } from "node:http";
import type { RequestOptions } from "node:https";
import { type HttpConnectionPool, type HttpStreamRequest, type HttpStreamResponse, httpTimeoutError } from "../http.ts";
import type { TlsOptions } from "../network.ts";
import { withCurrentCertificates } from "./tls.ts";
import { tlsTrustOptions } from "./trust-anchors.ts";

const headerBytesMax = 64 * 1024;
const plainAgents = new WeakMap<HttpConnectionPool, Agent>();
const encryptedAgents = new WeakMap<HttpConnectionPool, Agent>();

export function sendWithNodeHttp(request: HttpStreamRequest, signal: AbortSignal): Promise<HttpStreamResponse> {
  const { url, body, idleTimeoutMs } = request;
  return new Promise((resolve, reject) => {
    let received: IncomingMessage | undefined;
    const sent = moduleFor(url).request(url, optionsOf(request), (response) => {
      received = response;
      resolve({ status: response.statusCode ?? 0, headers: headersOf(response), body: response });
    });
    // A request that waits for a connection of its pool would only fail when it has one.
    const fail = (error: Error): void => {
      reject(error);
      received?.destroy(error);
      sent.destroy(error);
    };
    signal.addEventListener("abort", () => fail(new Error("the request was aborted")), { once: true });
    if (idleTimeoutMs !== undefined) sent.on("timeout", () => fail(httpTimeoutError(idleTimeoutMs)));
    sent.on("error", (error) => reject(withMessage(error)));
    if (isStreamed(body))
      process.getBuiltinModule("node:stream").Readable.from(body, { highWaterMark: 1 }).on("error", fail).pipe(sent);
    // As a Buffer, because Node would encode the headers like a text that follows them.
    else sent.end(typeof body === "string" ? Buffer.from(body) : body);
  });
}

function isStreamed(body: HttpStreamRequest["body"]): body is AsyncIterable<Uint8Array> {
  return typeof body === "object" && Symbol.asyncIterator in body;
}

function moduleFor({ protocol }: URL): Pick<typeof import("node:http"), "request" | "Agent"> {
  return protocol === "https:" ? process.getBuiltinModule("node:https") : process.getBuiltinModule("node:http");
}

function optionsOf(request: HttpStreamRequest): RequestOptions {
  const { method, url, headers = {}, body, tls, idleTimeoutMs } = request;
  return {
    method,
    headers: {
      // Some firewalls refuse requests without it.
      "user-agent": "samsa",
      ...Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, asLatin1(value)])),
      ...(body === undefined || isStreamed(body) ? {} : { "content-length": String(Buffer.byteLength(body)) }),
    },
    agent: agentOf(request),
    maxHeaderSize: headerBytesMax,
    ...(idleTimeoutMs === undefined ? {} : { timeout: idleTimeoutMs }),
    ...(url.protocol === "https:" && tls !== undefined ? encryptionOf(withCurrentCertificates(tls)) : {}),
  };
}

/** Node refuses other characters in headers, so such a value is sent as UTF-8. */
function asLatin1(value: string): string {
  return /[\u0100-\uffff]/.test(value) ? Buffer.from(value).toString("latin1") : value;
}

function agentOf({ url, pool, tls }: HttpStreamRequest): Agent | false | undefined {
  // A connection whose host was not checked must not serve other requests.
  if (pool === undefined || tls?.checksHost === false) return false;
  if (pool === "process") return undefined;
  const agents = url.protocol === "https:" ? encryptedAgents : plainAgents;
  const options = { keepAlive: true, maxSockets: pool.connectionsMax, timeout: pool.idleMsMax };
  const agent = agents.get(pool) ?? new (moduleFor(url).Agent)(options);
  agents.set(pool, agent);
  return agent;
}

function encryptionOf({ ca, checksHost = true, ...others }: TlsOptions): RequestOptions {
  return { ...others, ...tlsTrustOptions(ca), ...(checksHost ? {} : { checkServerIdentity: () => undefined }) };
}

function headersOf({ headers }: IncomingMessage): HttpStreamResponse["headers"] {
  const { "set-cookie": _, ...texts } = headers;
  return texts as HttpStreamResponse["headers"];
}

/** The AggregateError for a host with several addresses has no message. */
function withMessage(error: Error & { readonly errors?: readonly Error[] }): Error {
  error.message ||= error.errors?.map(({ message }) => message).join(", ") ?? error.name;
  return error;
}
