/** A response that is written piece by piece, for a web `Request`, or for `node:http`, Express and Fastify. */
import { KafkaError } from "../kafka-error.ts";

interface IncomingMessage {
  readonly method?: string | undefined;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

interface ServerResponse {
  readonly destroyed: boolean;
  writeHead(status: number, headers: Record<string, string>): unknown;
  write(text: string): boolean;
  end(): unknown;
  destroy(): unknown;
  on(event: "close" | "drain", listener: () => void): unknown;
}

/** The request of `node:http`, Express or Fastify. */
export type HttpRequest = IncomingMessage;

/** The response of `node:http` or Express, or the reply of Fastify. */
export type HttpResponse = ServerResponse | { readonly raw: ServerResponse; hijack(): unknown; getHeaders(): object };

export type HttpExchange =
  | { readonly request: Request; readonly response?: undefined }
  | { readonly request: HttpRequest; readonly response: HttpResponse };

export interface BodyListener {
  /** Called when the client has read what was written. */
  drained(): void;
  /** Called when the client is gone. */
  closed(): void;
}

export interface ResponseBody {
  /** What the route returns; undefined in Node's servers. */
  readonly response: Response | undefined;
  /** Returns false if the writer should wait for `drained`. */
  write(text: string): boolean;
  end(): void;
  /** Ends the response, and drops what the client has not read. */
  destroy(): void;
}

/** As much as a socket of Node buffers. */
const bufferedBytesMax = 65_536;
const encoder = new TextEncoder();

/** Splits the arguments `(request, ...rest)` or `(request, response, ...rest)`. `caller` names the method for the error. */
export function splitHttpArguments(
  caller: string,
  [request, ...rest]: readonly unknown[],
): [HttpExchange, ...unknown[]] {
  if (typeof Object(request).headers?.get === "function") return [{ request: request as Request }, ...rest];
  const [response, ...others] = rest;
  if (Object(request).headers !== undefined && typeof (Object(response).raw ?? response)?.writeHead === "function")
    return [{ request: request as HttpRequest, response: response as HttpResponse }, ...others];
  throw new KafkaError("BAD_OPTION", `${caller} expects a Request (c.req.raw in Hono), or Node's request and response`);
}

export function requestHeader({ request, response }: HttpExchange, name: string): string | undefined {
  return (response === undefined ? request.headers.get(name) : request.headers[name]?.toString()) || undefined;
}

export function respondWithoutBody(
  exchange: HttpExchange,
  status: number,
  headers: Record<string, string>,
): Response | undefined {
  if (exchange.response === undefined) return new Response(null, { status, headers });
  writeHead(exchange.response, status, headers).end();
  return undefined;
}

/** The listener is not called before this function has returned. */
export function openBody(
  exchange: HttpExchange,
  headers: Record<string, string>,
  listener: BodyListener,
): ResponseBody {
  if (exchange.response === undefined) return openWebBody(exchange.request, headers, listener);
  const response = writeHead(exchange.response, 200, headers);
  response.on("drain", () => listener.drained());
  response.on("close", () => listener.closed());
  if (response.destroyed) queueMicrotask(() => listener.closed());
  return {
    response: undefined,
    write: (text) => response.write(text),
    end: () => void response.end(),
    destroy: () => void response.destroy(),
  };
}

function writeHead(reply: HttpResponse, status: number, headers: Record<string, string>): ServerResponse {
  const response = "raw" in reply ? reply.raw : reply;
  if ("raw" in reply) reply.hijack();
  response.writeHead(status, { ...("raw" in reply && reply.getHeaders()), ...headers });
  return response;
}

function openWebBody(request: Request, headers: Record<string, string>, listener: BodyListener): ResponseBody {
  let controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  const stream = new ReadableStream<Uint8Array>(
    {
      start: (given) => {
        controller = given;
      },
      pull: () => listener.drained(),
      cancel: () => {
        controller = undefined;
        listener.closed();
      },
    },
    { highWaterMark: bufferedBytesMax, size: (chunk) => chunk.length },
  );
  const closed = (): void => listener.closed();
  request.signal.addEventListener("abort", closed);
  if (request.signal.aborted) queueMicrotask(closed);
  // An error of the stream would be logged by the framework, so a stalled response ends like any other.
  const end = (): void => {
    request.signal.removeEventListener("abort", closed);
    controller?.close();
  };
  const write = (text: string): boolean => {
    controller?.enqueue(encoder.encode(text));
    return (controller?.desiredSize ?? 1) > 0;
  };
  return { response: new Response(stream, { headers }), write, end, destroy: end };
}
