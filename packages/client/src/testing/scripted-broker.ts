/**
 * A broker for tests, in the simulated world. For each API the test has a function that returns the response, and the
 * broker remembers all requests. When the function returns undefined, the request never gets a response. When it returns a
 * promise, the broker reads nothing more from this connection until that is settled, nor while it throttles the client
 * (`throttleTimeMs`), as Kafka's do.
 */
import { createBufferPool, sleep, type World } from "@samsa/env";
import {
  apiKey,
  decodeRequestHeader,
  type Encodable,
  encodeResponseFrame,
  type MessageCodec,
  Reader,
} from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { ConnectionCounts, type FrameConnection, type FrameListener, openFrameListener } from "@samsa/transport";

type ScriptedResponse<Response> = Encodable<Response> | undefined;

interface ScriptedApi {
  readonly request: MessageCodec<unknown>;
  readonly response: MessageCodec<unknown>;
  readonly handler: (request: unknown) => ScriptedResponse<unknown> | Promise<ScriptedResponse<unknown>>;
}

export interface ReceivedRequest {
  readonly api: string;
  readonly atMs: number;
  readonly request: unknown;
}

export class ScriptedBroker {
  readonly received: ReceivedRequest[] = [];
  readonly #world: World;
  readonly #apis = new Map<number, ScriptedApi>();
  readonly #open = new Set<FrameConnection>();
  readonly #forgotten = new WeakSet<FrameConnection>();
  #listener: FrameListener | undefined;
  #stall: Promise<void> | undefined;

  constructor(world: World) {
    this.#world = world;
    this.on(apiVersionsRequest, apiVersionsResponse, () => ({
      apiKeys: [...this.#apis.values()].map(({ request }) => ({
        apiKey: request.apiKey,
        minVersion: request.lowestVersion,
        maxVersion: request.highestVersion,
      })),
    }));
  }

  /** Sets the response to this API, and replaces an earlier one. */
  on<Request, Response>(
    request: MessageCodec<Request>,
    response: MessageCodec<Response>,
    handler: (request: Request) => ScriptedResponse<Response> | Promise<ScriptedResponse<Response>>,
  ): this {
    this.#apis.set(request.apiKey, { request, response, handler } as unknown as ScriptedApi);
    return this;
  }

  /** Counts the requests to the API since the time. */
  count(api: string, sinceMs = 0): number {
    return this.received.filter((each) => each.api === api && each.atMs >= sinceMs).length;
  }

  async listen(port = 9092): Promise<this> {
    const limits = {
      connectionsMax: 1000,
      listenerConnectionsMax: 1000,
      connectionsPerAddressMax: 1000,
      connectionsPerAddressOverrides: new Map(),
    };
    const pool = createBufferPool({ bytesMax: 1 << 24 });
    const options = { host: "", port, pool, frameBytesMax: 1 << 24, idleMsMax: Number.POSITIVE_INFINITY, limits };
    this.#listener = await openFrameListener(
      this.#world,
      { ...options, counts: new ConnectionCounts(), isBetweenBrokers: false },
      (connection) => {
        this.#open.add(connection);
        /** The requests that wait behind one that is being handled, the first of them. */
        let unread: Buffer[] | undefined;
        let requests = 0;
        const read = (bytes: Buffer): void => {
          if (unread !== undefined) {
            unread.push(bytes);
            return;
          }
          const stall = requests++ === 0 ? undefined : this.#stall;
          const responding = stall?.then(() => this.#take(connection, bytes)) ?? this.#take(connection, bytes);
          if (responding === undefined) return;
          unread = [];
          void responding.then(() => {
            const waiting = unread ?? [];
            unread = undefined;
            for (const next of waiting) read(next);
          });
        };
        return {
          busy: false,
          growing: () => undefined,
          frame: (frame) => {
            if (!this.#forgotten.has(connection)) read(Buffer.from(frame.bytes));
            frame.release();
          },
          drained() {},
          closed: () => void this.#open.delete(connection),
        };
      },
    );
    return this;
  }

  get connectionCount(): number {
    return this.#listener?.connectionCount ?? 0;
  }

  /**
   * Acts like a firewall that forgets the connections: everything that comes over the open ones is lost, and neither
   * side is notified.
   */
  forgetConnections(): void {
    for (const connection of this.#open) this.#forgotten.add(connection);
  }

  /** Acts like Kafka with SASL and a full request queue: only the first request of a connection does not wait. */
  stallAfterLogin(ms: number): void {
    this.#stall = sleep(this.#world.clock, ms).then(() => {
      this.#stall = undefined;
    });
  }

  /** Ends all connections, as a restart of the broker does. */
  cutConnections(): void {
    this.#listener?.destroyConnections();
  }

  #take(connection: FrameConnection, frame: Buffer): Promise<void> | undefined {
    const header = decodeRequestHeader(frame);
    const api = this.#apis.get(header.apiKey);
    if (api === undefined) {
      connection.refuse(`the test has no response for API ${header.apiKey}`);
      return undefined;
    }
    const { request, response, handler } = api;
    const message = request.decode(new Reader(frame, header.bodyStart), header.apiVersion);
    this.received.push({
      api: request.name.replace(/Request$/, ""),
      atMs: this.#world.clock.monotonicMs(),
      request: message,
    });
    const version = header.apiKey === apiKey.API_VERSIONS ? Math.min(3, header.apiVersion) : header.apiVersion;
    const send = (result: ScriptedResponse<unknown>): Promise<void> | undefined => {
      if (result === undefined || !this.#open.has(connection)) return undefined;
      connection.send(encodeResponseFrame(response, version, header.correlationId, result));
      const { throttleTimeMs = 0 } = result as { readonly throttleTimeMs?: number };
      if (throttleTimeMs === 0) return undefined;
      return sleep(this.#world.clock, throttleTimeMs);
    };
    const result = handler(message);
    return result instanceof Promise ? result.then(send) : send(result);
  }
}
