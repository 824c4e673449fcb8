/**
 * Serves the consoles of several clusters on one port, each with its own path, such as `/clusters/production/topics`.
 * The consoles are independent, as if they were behind a proxy, so a cluster that is down does not delay the others.
 */
import { createServer, type RequestListener, type Server, type ServerResponse } from "node:http";
import { keepHttpConnectionsAlive } from "@samsa/env";
import type { createConsoleHttpServer } from "./http-server.ts";

type Console = Awaited<ReturnType<typeof createConsoleHttpServer>>;

const start = "/clusters/";

interface Location {
  readonly console: Console;
  /** The address below the cluster's own. */
  readonly url: string;
}

/** `consoles` is by name; the first one is shown at `/`. `create` creates a server for HTTPS. */
export async function createMultiClusterServer(
  consoles: ReadonlyMap<string, Console>,
  create: (response: RequestListener) => Server = createServer,
): Promise<Server> {
  await Promise.all(Array.from(consoles.values(), (console) => console.ready()));
  const [first = ""] = consoles.keys();
  const locationOf = (url: string): Location | undefined => {
    const [, name = "", rest] = /^\/clusters\/([^/?]*)(\/.*)$/.exec(url) ?? [];
    const console = rest === undefined ? undefined : consoles.get(decoded(name));
    return console === undefined ? undefined : { console, url: rest ?? "/" };
  };
  const server = create((request, response) => {
    const { url = "/" } = request;
    const location = locationOf(url);
    if (location !== undefined) {
      request.url = location.url;
      location.console.routing(request, response);
    } else if (request.method === "GET") redirect(response, url, consoles, first);
    else response.writeHead(404).end();
  });
  server.on("upgrade", (request, socket, head) => {
    const location = locationOf(request.url ?? "/");
    if (location === undefined) {
      socket.destroy();
      return;
    }
    request.url = location.url;
    location.console.server.emit("upgrade", request, socket, head);
  });
  server.on("close", () => {
    for (const console of consoles.values()) void console.close();
  });
  return keepHttpConnectionsAlive(server);
}

/**
 * An address without a cluster leads to the same view of the first one. The new address is relative, because a proxy
 * may have the console below a path.
 */
function redirect(response: ServerResponse, url: string, consoles: ReadonlyMap<string, Console>, first: string): void {
  const [path = "/"] = url.split("?");
  const up = "../".repeat(path.split("/").length - 2) || "./";
  const name = path.startsWith(start) ? decoded(path.slice(start.length)) : undefined;
  if (name !== undefined && !consoles.has(name)) {
    response.writeHead(404, { "content-type": "text/plain; charset=utf-8" }).end("There is no such cluster here.\n");
    return;
  }
  const view = name === undefined ? url : "/";
  response.writeHead(302, { location: `${up}clusters/${encodeURIComponent(name ?? first)}${view}` }).end();
}

/** Returns "" for a text that is not encoded correctly, which is no cluster's name. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return "";
  }
}
