/**
 * Starts one TLS handshake in each turn of the event loop. After a restart thousands of browser clients connect at
 * once, and a
 * handshake takes a millisecond. If all ran together, each would end as late as the last one, and open connections
 * would wait for all of them.
 */
import type { Server } from "node:http";
import type { Socket } from "node:net";

/** `server`: an HTTPS server. */
export function throttleHandshakes(server: Server): void {
  const listeners = server.listeners("connection");
  server.removeAllListeners("connection");
  const waiting: Socket[] = [];
  let isPacing = false;
  const startNext = (): void => {
    // The newest comes first, because the others may have given up already.
    const socket = waiting.pop();
    isPacing = socket !== undefined;
    if (socket === undefined) return;
    for (const listener of listeners) listener.call(server, socket);
    setImmediate(startNext);
  };
  server.on("connection", (socket: Socket) => {
    waiting.push(socket);
    if (!isPacing) startNext();
  });
}
