/** Keeps the idle connections of an HTTP server open for longer than load balancers reuse them. */
import type { Server } from "node:http";

/** A load balancer responds with 502 if the server closes a connection just when it is reused, usually within 60 s. */
const keepAliveMs = 75_000;
/** Applies while more than half of `maxConnections` are open, so that idle connections leave room for new ones. */
const crowdedKeepAliveMs = 5000;

export function keepHttpConnectionsAlive(server: Server): Server {
  server.keepAliveTimeout = keepAliveMs;
  return server.on("connection", () =>
    server.getConnections((_, count) => {
      server.keepAliveTimeout = count > server.maxConnections / 2 ? crowdedKeepAliveMs : keepAliveMs;
    }),
  );
}
