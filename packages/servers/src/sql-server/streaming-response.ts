/**
 * A streamed response: the rows of a query, or the acknowledgements of inserted rows. Each piece is sent before the
 * next one is produced, because some clients treat each chunk as one row. So a slow client slows its query down, and
 * nothing is buffered. The signal is aborted when nobody needs more.
 */
import { Http2ServerResponse } from "node:http2";
import type { FastifyReply } from "fastify";
import type { SqlServerLimits } from "./limits.ts";

/** Most HTTP proxies add one of these to a request. */
const proxyHeaders = ["forwarded", "via", "x-forwarded-for", "x-forwarded-proto", "x-real-ip"];

type Response = FastifyReply["raw"];

export class StreamingResponse {
  /** Resolves when the client has received everything, or has disconnected. */
  readonly ended: Promise<void>;
  readonly #response: Response;
  readonly #slowClientMs: number;
  readonly #heartbeatMs: number;
  #heartbeat: NodeJS.Timeout | undefined;
  readonly #abandoned = new AbortController();
  #unsentBytes = 0;
  /** Set while `send` waits for the client. */
  #goOn: (() => void) | undefined;

  /** The response is ended if the client reads nothing for `slowClientMs`. */
  constructor(response: Response, { slowClientMs, heartbeatMs }: SqlServerLimits) {
    this.#response = response;
    this.#slowClientMs = slowClientMs;
    this.#heartbeatMs = heartbeatMs;
    this.ended = new Promise((resolve) => response.once("close", resolve));
    void this.ended.then(() => this.stop("The client has disconnected."));
  }

  /** The reason of the abort is the last message that the client gets. */
  get signal(): AbortSignal {
    return this.#abandoned.signal;
  }

  stop(reason: string): void {
    this.#abandoned.abort(new Error(reason));
    this.#goOn?.();
  }

  /**
   * Takes over the response: nothing else may write to it from now on. `heartbeat` is whitespace that the format allows
   * between two pieces.
   */
  begin(reply: FastifyReply, mediaType: string, heartbeat: string): void {
    reply.hijack();
    this.#response.writeHead(200, { "content-type": mediaType });
    this.#response.flushHeaders();
    // A client that parses each chunk fails on whitespace, so it gets that only on request or behind a proxy.
    const isRequested = (reply.request.query as { readonly heartbeats?: string }).heartbeats === "true";
    const whitespace = isRequested || proxyHeaders.some((name) => name in reply.request.headers) ? heartbeat : "";
    this.#heartbeat = setInterval(() => this.#sendHeartbeat(whitespace), this.#heartbeatMs);
    void this.ended.then(() => clearInterval(this.#heartbeat));
  }

  /** HTTP/2 gets a PING frame, because its clients are those that parse each chunk as a row. */
  #sendHeartbeat(whitespace: string): void {
    if (this.#unsentBytes > 0) return;
    if (!(this.#response instanceof Http2ServerResponse)) void this.send(whitespace, Number.POSITIVE_INFINITY);
    else if (this.#response.stream.session?.destroyed === false) this.#response.stream.session.ping(() => {});
  }

  /** Resolves when at most `unsentBytesMax` are left to send, or when the response has been stopped. */
  async send(piece: string, unsentBytesMax = 0): Promise<void> {
    if (piece === "" || this.signal.aborted) return;
    this.#heartbeat?.refresh();
    this.#unsentBytes += piece.length;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#response.write(piece, () => {
      this.#unsentBytes -= piece.length;
      if (this.#unsentBytes <= unsentBytesMax) this.#goOn?.();
    });
    if (this.#unsentBytes <= unsentBytesMax) return;
    const seconds = this.#slowClientMs / 1000;
    const tooSlow = () =>
      this.stop(`The response was ended, because the client has read nothing for ${seconds} seconds.`);
    const timer = setTimeout(tooSlow, this.#slowClientMs);
    this.#goOn = resolve;
    await promise;
    this.#goOn = undefined;
    clearTimeout(timer);
  }

  end(last: string, trailers?: Readonly<Record<string, string>>): void {
    clearInterval(this.#heartbeat);
    if (this.#response.destroyed) return;
    if (trailers !== undefined) this.#response.addTrailers(trailers);
    // After an empty string, HTTP/2 in Node 26.10 sends freed memory instead of the data that is still buffered.
    if (last === "") this.#response.end();
    else this.#response.end(last);
    // A client that does not read the end either is disconnected.
    const timer = setTimeout(() => this.#response.destroy(), this.#slowClientMs);
    void this.ended.then(() => clearTimeout(timer));
  }
}
