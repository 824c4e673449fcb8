/**
 * HTTP between simulated hosts. A request and its response each are one line of JSON on a connection of the simulated
 * network, so they have its latency and its faults.
 */
import type { HttpResponse, HttpStreamRequest, HttpStreamResponse, HttpTransport } from "../http.ts";
import type { Connection, ConnectionOwner, Listener, Network } from "../network.ts";
import { networkError } from "./network-error.ts";

export interface SimulatedHttpRequest {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

const lineFeed = 0x0a;
const readBytes = 16 * 1024;

export function createSimulatedHttpTransport(network: Network): HttpTransport {
  return ({ method, url, headers = {}, body = "" }: HttpStreamRequest, signal: AbortSignal) =>
    new Promise<HttpStreamResponse>((resolve, reject) => {
      if (typeof body === "object" && Symbol.asyncIterator in body)
        throw new Error("A simulated request cannot be streamed.");
      const request = { method, path: url.pathname + url.search, headers, body: Buffer.from(body) };
      const connection = network.connect(
        { host: url.hostname, port: Number(url.port) || 80, tls: url.protocol === "https:" ? {} : undefined },
        {
          ...messageReader<HttpResponse>((response) => {
            resolve({ ...response, body: once(response.body) });
            connection.end();
          }),
          opened: () => write(connection, request),
          closed: (error) => reject(error ?? networkError("ECONNRESET", "read")),
        },
      );
      signal.addEventListener("abort", () => connection.destroy(new Error("the request was aborted")), { once: true });
    });
}

/** Serves the requests of simulated hosts. If `respond` rejects, the connection is closed without a response. */
export function serveSimulatedHttp(
  network: Network,
  port: number,
  respond: (request: SimulatedHttpRequest) => Promise<HttpResponse>,
): Promise<Listener> {
  return network.listen({ host: "0.0.0.0", port }, (connection) => ({
    ...messageReader<SimulatedHttpRequest>((request) => {
      respond(request).then(
        (response) => write(connection, response),
        () => connection.destroy(),
      );
    }),
    closed: () => {},
  }));
}

function write(connection: Connection, message: { readonly body: Buffer }): void {
  connection.write([Buffer.from(`${JSON.stringify({ ...message, body: message.body.toString("base64") })}\n`)]);
}

function messageReader<Message>(arrived: (message: Message) => void): Pick<ConnectionOwner, "buffer" | "received"> {
  const buffer = Buffer.alloc(readBytes);
  const chunks: Buffer[] = [];
  return {
    buffer: () => buffer,
    received(length) {
      chunks.push(Buffer.from(buffer.subarray(0, length)));
      if (buffer[length - 1] !== lineFeed) return;
      const message = JSON.parse(Buffer.concat(chunks).toString());
      arrived({ ...message, body: Buffer.from(message.body, "base64") });
    },
  };
}

async function* once(body: Buffer): AsyncGenerator<Buffer, void, undefined> {
  yield body;
}
