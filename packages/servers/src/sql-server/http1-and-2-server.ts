/**
 * Serves HTTP/1.1 and HTTP/2 on one port. Without TLS, clients start HTTP/2 without negotiation (prior knowledge), so
 * the first bytes of a connection decide: no method of HTTP/1.1 begins with PRI.
 */
import { createServer, type RequestListener, type Server } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import type { Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import type { SqlServerLimits } from "./limits.ts";

const http2Begins = "PRI";

/**
 * Concurrent requests of one HTTP/2 connection. This is more than the allowed number of queries, so that additional
 * ones get an error message.
 */
const streamsMax = 1000;

export interface Http1And2Server extends Server {
  /** Closes the connections that `closeAllConnections` does not know. Fastify calls it when it closes. */
  closeHttp2Sessions(): void;
}

export function createHttp1And2Server(
  response: RequestListener,
  { firstBytesMs }: Pick<SqlServerLimits, "firstBytesMs">,
  certificate?: ServerCertificate,
): Http1And2Server {
  const http1 = createServer({ keepAlive: true }, response);
  const http2 = createHttp2Server({ settings: { maxConcurrentStreams: streamsMax } });
  // Its requests and responses are compatible with those of HTTP/1.1.
  http2.on("request", response as never);
  http2.on("session", (session) => session.on("error", () => session.destroy()));
  const takeHttp1 = http1.listeners("connection");
  const others = new Set<Socket>();
  http1.removeAllListeners("connection");
  const know = (socket: Socket) => {
    others.add(socket);
    socket.once("close", () => others.delete(socket));
  };
  const take = (socket: Socket) => {
    know(socket);
    readFirstBytes(socket, firstBytesMs, (isHttp2) => {
      if (isHttp2) {
        // A server of HTTP/1.1 keeps half-open connections. Here this would keep queries running whose clients have
        // disconnected.
        socket.allowHalfOpen = false;
        http2.emit("connection", socket);
        return;
      }
      others.delete(socket);
      for (const take of takeHttp1) take.call(http1, socket);
      socket.resume();
    });
  };
  if (certificate === undefined) http1.on("connection", take);
  else {
    const options = { ...certificate.options, ALPNProtocols: ["h2", "http/1.1"], handshakeTimeout: firstBytesMs };
    const secure = createTlsServer(options, take);
    certificate.renewAt(secure);
    http1.on("connection", (socket: Socket) => {
      know(socket);
      secure.emit("connection", socket);
    });
  }
  return Object.assign(http1, {
    closeHttp2Sessions() {
      for (const socket of others) socket.destroy();
    },
  });
}

/** The bytes are put back into the socket. A connection that stays silent for too long is closed. */
function readFirstBytes(socket: Socket, firstBytesTimeoutMs: number, then: (isHttp2: boolean) => void): void {
  let first = Buffer.alloc(0);
  const giveUp = () => socket.destroy();
  const read = (bytes: Buffer) => {
    first = Buffer.concat([first, bytes]);
    const begin = first.toString("latin1", 0, http2Begins.length);
    if (begin.length < http2Begins.length && http2Begins.startsWith(begin)) return;
    socket.off("data", read).off("error", giveUp).off("end", giveUp).off("timeout", giveUp).setTimeout(0);
    socket.pause();
    socket.unshift(first);
    then(begin === http2Begins);
  };
  socket.on("data", read).on("error", giveUp).on("end", giveUp).on("timeout", giveUp).setTimeout(firstBytesTimeoutMs);
}
