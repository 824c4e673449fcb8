/**
 * A broker for tests, in the simulated world. For each API the test has a function that returns the answer, and the
 * broker remembers all requests. When the function returns undefined, the request never gets an answer. When it returns a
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
import { ConnectionCounts, type FrameConnection, type FrameListener, listenForFrames } from "@samsa/transport";

type Answered<Response> = Encodable<Response> | undefined;

interface ScriptedApi {
  readonly request: MessageCodec<unknown>;
  readonly response: MessageCodec<unknown>;
  readonly answer: (request: unknown) => Answered<unknown> | Promise<Answered<unknown>>;
}

export interface Asked {
  readonly api: string;
  readonly atMs: number;
  readonly request: unknown;
}

export class ScriptedBroker {
  readonly asked: Asked[] = [];
  readonly #world: World;
  readonly #apis = new Map<number, ScriptedApi>();
  readonly #open = new Set<FrameConnection>();
  readonly #forgotten = new WeakSet<FrameConnection>();
  #listener: FrameListener | undefined;

  constructor(world: World) {
    this.#world = world;
    this.answers(apiVersionsRequest, apiVersionsResponse, () => ({
      apiKeys: [...this.#apis.values()].map(({ request }) => ({
        apiKey: request.apiKey,
        minVersion: request.lowestVersion,
        maxVersion: request.highestVersion,
      })),
    }));
  }

  /** Sets the answer to this API, and replaces an earlier one. */
  answers<Request, Response>(
    request: MessageCodec<Request>,
    response: MessageCodec<Response>,
    answer: (request: Request) => Answered<Response> | Promise<Answered<Response>>,
  ): this {
    this.#apis.set(request.apiKey, { request, response, answer } as unknown as ScriptedApi);
    return this;
  }

  /** Counts the requests to the API since the time. */
  count(api: string, sinceMs = 0): number {
    return this.asked.filter((each) => each.api === api && each.atMs >= sinceMs).length;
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
    this.#listener = await listenForFrames(
      this.#world,
      { ...options, counts: new ConnectionCounts(), isBetweenBrokers: false },
      (connection) => {
        this.#open.add(connection);
        /** The requests that wait behind one that is being answered, the first of them. */
        let unread: Buffer[] | undefined;
        const read = (bytes: Buffer): void => {
          if (unread !== undefined) {
            unread.push(bytes);
            return;
          }
          const answering = this.#take(connection, bytes);
          if (answering === undefined) return;
          unread = [];
          void answering.then(() => {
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
    const { request, response, answer } = api;
    const message = request.decode(new Reader(frame, header.bodyStart), header.apiVersion);
    this.asked.push({
      api: request.name.replace(/Request$/, ""),
      atMs: this.#world.clock.monotonicMs(),
      request: message,
    });
    const version = header.apiKey === apiKey.API_VERSIONS ? Math.min(3, header.apiVersion) : header.apiVersion;
    const send = (answered: Answered<unknown>): Promise<void> | undefined => {
      if (answered === undefined || !this.#open.has(connection)) return undefined;
      connection.send(encodeResponseFrame(response, version, header.correlationId, answered));
      const { throttleTimeMs = 0 } = answered as { readonly throttleTimeMs?: number };
      if (throttleTimeMs === 0) return undefined;
      return sleep(this.#world.clock, throttleTimeMs);
    };
    const answered = answer(message);
    return answered instanceof Promise ? answered.then(send) : send(answered);
  }
}
