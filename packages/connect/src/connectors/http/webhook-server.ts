/**
 * Receives the requests of a webhook. Each waits for its response until the source reports the outcome.
 *
 * Invariant: only `respond` confirms a request. Without it the sender gets an error, and can send the request again.
 */
// biome-ignore-start lint/style/noRestrictedImports: connectors reach other systems by sockets of their own
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { keepHttpConnectionsAlive } from "@samsa/env";
// biome-ignore-end lint/style/noRestrictedImports: as above
import type { ListenAddress } from "../../connector/index.ts";
import {
  hasValidWebhookSecret,
  type RequestHeaders,
  requiresWebhookSignature,
  type WebhookAuthRules,
  webhookSignatureError,
} from "./webhook-auth.ts";

export interface WebhookRules extends WebhookAuthRules {
  readonly path: string;
  readonly bodyBytesMax: number;
}

export interface WebhookRequest {
  readonly headers: RequestHeaders;
  readonly body: Buffer;
  /** Only the first response counts. */
  respond(status: number, reason?: string): void;
}

const connectionsMax = 1000;
const requestMsMax = 60_000;
/** Bodies that are being received, or whose records are not committed yet. */
const waitingBytesMax = 64 * 1024 * 1024;

const methods: ReadonlySet<string> = new Set(["POST", "PUT"]);

export class WebhookServer {
  readonly #rules: WebhookRules;
  readonly #signal: AbortSignal;
  readonly #server: Server;
  #waitingBytes = 0;
  #received: WebhookRequest[] = [];
  #wake = (): void => {};

  constructor(rules: WebhookRules, signal: AbortSignal) {
    this.#rules = rules;
    this.#signal = signal;
    signal.addEventListener("abort", () => this.#wake(), { once: true });
    this.#server = createServer({ requestTimeout: requestMsMax }, (request, response) => {
      // A sender that gives up while it sends has no use for a response.
      this.#receive(request, response).catch(() => response.destroy());
    });
    this.#server.maxConnections = connectionsMax;
    keepHttpConnectionsAlive(this.#server);
  }

  /** Rejects with the platform's error, such as EADDRINUSE. */
  async listen(address: ListenAddress): Promise<void> {
    this.#server.listen(address);
    await once(this.#server, "listening");
  }

  /** Resolves with all requests that have arrived, at least one, or with none when the source has to stop. */
  async next(): Promise<readonly WebhookRequest[]> {
    while (this.#received.length === 0 && !this.#signal.aborted)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    return this.#signal.aborted ? [] : this.#received.splice(0);
  }

  /** Ends all connections. Senders without a response send again. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }

  async #receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let bytes = 0;
    response.once("close", () => {
      this.#waitingBytes -= bytes;
    });
    const { bodyBytesMax } = this.#rules;
    const refusal = this.#refusalOf(request);
    if (refusal !== undefined) return refuse(request, response, refusal);
    const chunks: Buffer[] = [];
    // Whoever gets a response while still sending reads it only after the rest is received.
    for await (const chunk of request.iterator({ destroyOnReturn: false })) {
      bytes += chunk.length;
      this.#waitingBytes += chunk.length;
      if (bytes > bodyBytesMax) return refuse(request, response, tooLarge(bodyBytesMax));
      if (this.#waitingBytes > waitingBytesMax) return refuse(request, response, tooMany);
      chunks.push(chunk);
    }
    const { headers } = request;
    const body = Buffer.concat(chunks);
    const error = requiresWebhookSignature(this.#rules) ? webhookSignatureError(headers, body, this.#rules) : undefined;
    if (error !== undefined) return refuse(request, response, [401, error]);
    this.#received.push({ headers, body, respond: (status, reason) => result(response, [status, reason]) });
    this.#wake();
  }

  /** What can be decided before the body is read. */
  #refusalOf({ url = "", method = "", headers }: IncomingMessage): Refusal | undefined {
    const { path, bodyBytesMax } = this.#rules;
    if (url.replace(/\?.*$/s, "") !== path) return [404, "There is no webhook at this path."];
    if (!methods.has(method)) return [405, "A webhook accepts only POST and PUT."];
    if (!requiresWebhookSignature(this.#rules) && !hasValidWebhookSecret(headers, this.#rules))
      return [401, `The header ${this.#rules.secretHeader} does not have the secret.`];
    if ((headers["content-encoding"] ?? "identity") !== "identity")
      return [415, "Compressed bodies are not supported."];
    return Number(headers["content-length"] ?? 0) > bodyBytesMax ? tooLarge(bodyBytesMax) : undefined;
  }
}

type Refusal = readonly [status: number, reason: string | undefined];

const tooMany: Refusal = [503, "Too many requests wait to be stored. Try again later."];

function tooLarge(bytesMax: number): Refusal {
  return [413, `The body has more than ${bytesMax} bytes, the limit of body.bytes.max.`];
}

function refuse(request: IncomingMessage, response: ServerResponse, refusal: Refusal): void {
  result(response, refusal);
  request.resume();
}

function result(response: ServerResponse, [status, reason]: Refusal): void {
  if (response.writableEnded) return;
  const body = reason === undefined ? "" : `${reason}\n`;
  response.writeHead(status, {
    "content-length": Buffer.byteLength(body),
    ...(body === "" ? {} : { "content-type": "text/plain; charset=utf-8" }),
    ...(status === 401 ? { "www-authenticate": "Bearer" } : {}),
    ...(status === 405 ? { allow: [...methods].join(", ") } : {}),
    ...(status === 503 ? { "retry-after": "5" } : {}),
  });
  response.end(body);
}
