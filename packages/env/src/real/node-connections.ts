/**
 * Finds out that the HTTP server of a response was closed, as at a deploy. That server waits for its open responses.
 *
 * A framework's route gets no socket, so a stream has its id in a header, by which its socket is found among those of
 * the process. A signal would not do: its listener changes how a process exits, and a server can close without one, or
 * long after it. Node's diagnostics channels would miss the request with which a framework loads the route. Bun lists
 * no sockets, and Deno only those of `node:http`.
 */

/** Node documents no member with an underscore or a symbol. `node-connections.slow.test.ts` fails if they change. */
interface Server {
  readonly listening: boolean;
  /** It has the key once it has listened. A server that is handed its connections never listens. */
  readonly _connectionKey?: string;
  readonly [connections: symbol]: { all(): { readonly socket: Socket | null }[] } | undefined;
}

interface Socket {
  readonly server?: Server | null;
  readonly _httpMessage?: { readonly _header: string | null; once(event: "finish", listener: () => void): void } | null;
  destroySoon(): void;
}

export const responseIdHeader = "samsa-response";
const responseIdPattern = new RegExp(`^${responseIdHeader}: (\\S+)`, "im");
/** A scan takes time for each socket, so all streams share it for this long. */
const scanMs = 1000;

export class NodeConnections {
  readonly #byResponseId = new Map<string, Socket>();
  #hasClosedServer = false;
  #scannedMs = Number.NEGATIVE_INFINITY;

  /** Whether any closed server of the process still has a connection. */
  get hasClosedServer(): boolean {
    this.#scanIfDue();
    return this.#hasClosedServer;
  }

  isServerClosed(responseId: string): boolean {
    this.#scanIfDue();
    return isOfClosedServer(this.#byResponseId.get(responseId));
  }

  /** Closes the connection after its response. Its client would send the next request on it, to the old process. */
  closeAfter(responseId: string): void {
    const socket = this.#byResponseId.get(responseId);
    socket?._httpMessage?.once("finish", () => socket.destroySoon());
  }

  scan(): void {
    this.#scannedMs = Date.now();
    this.#byResponseId.clear();
    this.#hasClosedServer = false;
    for (const socket of socketsOfProcess()) {
      const responseId = responseIdPattern.exec(socket._httpMessage?._header ?? "")?.[1];
      if (responseId !== undefined) this.#byResponseId.set(responseId, socket);
      this.#hasClosedServer ||= isOfClosedServer(socket);
    }
  }

  #scanIfDue(): void {
    if (Math.abs(Date.now() - this.#scannedMs) >= scanMs) this.scan();
  }
}

function socketsOfProcess(): readonly Socket[] {
  try {
    const handles: readonly Socket[] = Object(Reflect.get(globalThis, "process"))._getActiveHandles();
    const tlsServers = new Set(handles.flatMap(({ server }) => (server && "setSecureContext" in server ? server : [])));
    return [...handles, ...[...tlsServers].flatMap(tlsSocketsOf)];
  } catch {
    // An edge runtime lacks the function, or has one that throws.
    return [];
  }
}

/** The process lists only the TCP socket below each of them, which has no response. */
function tlsSocketsOf(server: Server): Socket[] {
  const key = Object.getOwnPropertySymbols(server).find(({ description }) => description === "http.server.connections");
  return (key && server[key]?.all().flatMap(({ socket }) => socket ?? [])) ?? [];
}

function isOfClosedServer(socket: Socket | undefined): boolean {
  return socket?.server?.listening === false && socket.server._connectionKey !== undefined;
}
