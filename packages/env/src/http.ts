/**
 * The HTTP client. Timeouts, cancellation and size limits are the same in all worlds; only the transport differs.
 *
 * Invariants: a request is sent once, and redirects are not followed; every status is a response and no error; a body
 * that is incomplete is an error; an aborted request rejects with the reason of its signal.
 */
import type { Clock } from "./clock.ts";
import type { TlsOptions } from "./network.ts";

/** Requests with the same object share their connections. Further requests wait for a free one. */
export interface HttpConnectionPool {
  readonly connectionsMax: number;
  /** Unused connections are closed after this time. By default only the server closes them. */
  readonly idleMsMax?: number;
}

export interface HttpStreamRequest {
  readonly method: string;
  /** A login in the URL is sent with Basic authentication, unless there is an `authorization` header. */
  readonly url: URL;
  /** The names are in lower case. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** If its chunks end with an error, the request is cut off, and fails with that error. */
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array> | undefined;
  /** For `https:`. By default the platform's authorities are trusted. */
  readonly tls?: TlsOptions | undefined;
  /** The timeout for the complete response. */
  readonly timeoutMs?: number | undefined;
  /** The longest time in which nothing is sent or received. */
  readonly idleTimeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /**
   * Without a pool the request has its own connection. `process` is Node's global agent, which also has the proxy of
   * `NODE_USE_ENV_PROXY`.
   */
  readonly pool?: HttpConnectionPool | "process" | undefined;
}

export interface HttpRequest extends HttpStreamRequest {
  readonly responseBytesMax: number;
}

interface HttpHead {
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
}

export interface HttpResponse extends HttpHead {
  readonly body: Buffer;
}

export interface HttpStreamResponse extends HttpHead {
  /** The caller must iterate it or abort the request. Ending the iteration early closes the connection. */
  readonly body: AsyncIterable<Buffer>;
}

/** Resolves when the headers have arrived. The request and its body fail as soon as `signal` is aborted. */
export type HttpTransport = (request: HttpStreamRequest, signal: AbortSignal) => Promise<HttpStreamResponse>;

/** Both functions reject with the platform's error and its `code`, or with an error named `TimeoutError`. */
export interface Http {
  request(request: HttpRequest): Promise<HttpResponse>;
  /** Resolves when the headers have arrived. The caller limits what it keeps of the body. */
  stream(request: HttpStreamRequest): Promise<HttpStreamResponse>;
}

export function createHttp(clock: Clock, transport: HttpTransport): Http {
  const stream = (request: HttpStreamRequest): Promise<HttpStreamResponse> => send(clock, transport, request);
  return { stream, request: async (request) => readHttpResponse(await stream(request), request.responseBytesMax) };
}

export function httpTimeoutError(timeoutMs: number): Error {
  return Object.assign(new Error(`no response within ${timeoutMs} ms`), { name: "TimeoutError" });
}

async function send(clock: Clock, transport: HttpTransport, request: HttpStreamRequest): Promise<HttpStreamResponse> {
  const { signal, timeoutMs } = request;
  signal?.throwIfAborted();
  const ending = new AbortController();
  const abort = (): void => ending.abort(signal?.reason);
  signal?.addEventListener("abort", abort, { once: true });
  const timer =
    timeoutMs === undefined ? undefined : clock.setTimer(timeoutMs, () => ending.abort(httpTimeoutError(timeoutMs)));
  const release = (): void => {
    timer?.cancel();
    signal?.removeEventListener("abort", abort);
  };
  const reasonOf = (error: unknown): unknown => (ending.signal.aborted ? ending.signal.reason : error);
  async function* released(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, undefined> {
    try {
      yield* body;
    } catch (error) {
      throw reasonOf(error);
    } finally {
      release();
    }
  }
  try {
    const response = await transport(request, ending.signal);
    return { ...response, body: released(response.body) };
  } catch (error) {
    release();
    throw reasonOf(error);
  }
}

/** Reads the whole body. Rejects if it has more than `bytesMax` bytes. */
export async function readHttpResponse(
  { status, headers, body }: HttpStreamResponse,
  bytesMax: number,
): Promise<HttpResponse> {
  // With a known length, large objects are in memory only once.
  const declared = Number(headers["content-length"]);
  const target = Number.isSafeInteger(declared) && declared <= bytesMax ? Buffer.allocUnsafe(declared) : undefined;
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of body) {
    if (length + chunk.length > bytesMax || declared > bytesMax)
      throw new Error(`the response is larger than ${bytesMax} bytes`);
    if (target === undefined) chunks.push(chunk);
    else chunk.copy(target, length);
    length += chunk.length;
  }
  return { status, headers, body: target?.subarray(0, length) ?? Buffer.concat(chunks) };
}
