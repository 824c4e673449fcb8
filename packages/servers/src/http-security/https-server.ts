/** An HTTPS server for HTTP/1.1 whose certificate can be renewed while it runs. */
import type { RequestListener, Server } from "node:http";
import { createServer } from "node:https";
import type { ServerCertificate } from "./server-certificate.ts";

/** A client that does not complete the TLS handshake in this time is disconnected. */
const handshakeMsMax = 30_000;

export function createHttpsServer(certificate: ServerCertificate, response: RequestListener): Server {
  const server = createServer({ ...certificate.options, handshakeTimeout: handshakeMsMax }, response);
  certificate.renewAt(server);
  return server;
}
