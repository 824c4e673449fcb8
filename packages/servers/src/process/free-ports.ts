/** Finds free ports. Another process may take the port before it is used; then the start reports that. */
import { createServer } from "node:net";

/** Returns the first free port at or above `from`. `host`: "" for all addresses. */
export async function findFreePort(host: string, from: number): Promise<number> {
  for (let port = from; ; port++) if (await isPortFree(host, port)) return port;
}

export function isPortFree(host: string, port: number): Promise<boolean> {
  return new Promise((settle, reject) => {
    const server = createServer();
    server.on("error", (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? settle(false) : reject(error)));
    server.listen({ port, ...(host === "" ? {} : { host }) }, () => server.close(() => settle(true)));
  });
}
