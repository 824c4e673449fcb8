/**
 * Routes connections to the console's port by their first bytes: the node itself serves requests for metrics and
 * health, and the console's process serves all others.
 *
 * A connection can be handed to another process only if nothing more of it is read here. So its stream has no
 * read-ahead, and it is paused after each read.
 */
import type { ServerOpts, Socket } from "node:net";
import { monitoringPaths } from "../watching/monitoring-paths.ts";
import type { MonitoringOptions } from "../watching/monitoring-server.ts";

/** Options for a server whose connections are passed to `peekConnectionFirstBytes`. */
export const protocolSniffingServerOptions: ServerOpts = { pauseOnConnect: true, highWaterMark: 0 };

/** Long, because browsers open connections before they need them. */
const silenceMs = 60_000;

/** Calls back once with the first bytes, unless the connection closes or stays silent. */
export function peekConnectionFirstBytes(connection: Socket, then: (head: Buffer) => void): void {
  const giveUp = () => connection.destroy();
  const read = () => {
    const head: Buffer | null = connection.read();
    if (head === null) return;
    connection.off("readable", read).off("error", giveUp).off("end", giveUp).off("timeout", giveUp).setTimeout(0);
    then(head);
  };
  connection.on("readable", read).on("error", giveUp).on("end", giveUp).on("timeout", giveUp).setTimeout(silenceMs);
}

export function isMonitoringRequest(head: Buffer): boolean {
  const [method = "", target = ""] = head.toString("latin1", 0, 100).split(" ", 2);
  return (method === "GET" || method === "HEAD") && monitoringPaths.includes(target.split("?")[0] ?? "");
}

/** Whether the bytes are the beginning of a TLS handshake. */
export function isTlsHandshake(head: Buffer): boolean {
  return head[0] === 0x16;
}

/** Redirects to HTTPS, for users who typed only a host name and a port. */
export function redirectToHttps(connection: Socket, head: Buffer): void {
  const text = head.toString("latin1");
  const target = /^GET (\/\S*) HTTP/.exec(text)?.[1];
  const host = /\r\nhost: *([\w.:[\]-]+)\r\n/i.exec(text)?.[1];
  connection.on("error", () => connection.destroy());
  connection.end(
    target === undefined || host === undefined
      ? "HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-length: 0\r\n\r\n"
      : `HTTP/1.1 307 Temporary Redirect\r\nlocation: https://${host}${target}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`,
  );
}

/** The console needs the node's listeners and its certificate. */
export function refuseWhileStarting(connection: Socket, head: Buffer): void {
  connection.on("error", () => connection.destroy());
  if (isTlsHandshake(head)) return void connection.destroy();
  const response =
    "HTTP/1.1 503 Service Unavailable\r\nconnection: close\r\nretry-after: 1\r\n\r\nThe node is starting.\n";
  connection.end(response, () => connection.destroy());
}

interface MonitoringHandler {
  take(connection: Socket, head: Buffer): void;
  close(): void;
}

/** Serves requests for metrics and health; the code for that is loaded with the first connection. */
export function createMonitoringHandler(options: MonitoringOptions): MonitoringHandler {
  let server: Promise<import("node:http").Server> | undefined;
  const connections = new Set<Socket>();
  return {
    take(connection, head) {
      connections.add(connection);
      connection.on("error", () => connection.destroy()).on("close", () => connections.delete(connection));
      server ??= import("../watching/monitoring-server.ts").then(({ createMonitoringServer }) =>
        createMonitoringServer(options),
      );
      void server.then((http) => {
        if (connection.destroyed) return;
        connection.unshift(head);
        http.emit("connection", connection);
        connection.resume();
      });
    },
    close() {
      for (const connection of connections) connection.destroy();
    },
  };
}
