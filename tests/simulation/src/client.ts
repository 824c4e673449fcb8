/**
 * A minimal client: one connection with one request at a time. It reconnects when the connection is closed.
 *
 * Invariants: a request always settles, either with its response or, if the connection was closed or the time is up,
 * with `NoResponseError`, after which its effect is unknown; a response's buffer is released as soon as it has been read.
 */
import type { BufferPool, SharedBuffer, World } from "@samsa/env";
import { decodeResponseHeader, type Encodable, encodeRequestFrame, type MessageCodec, Reader } from "@samsa/protocol";
import { connectFrameClient, type FrameClient } from "@samsa/transport";
import type { ClientGate } from "./gate.ts";
import type { PendingPromises } from "./pending.ts";

const frameBytesMax = 16_777_216;
const reconnectPauseMs = 40;

export class NoResponseError extends Error {
  override readonly name = "NoResponseError";
}

export interface Api<Request, Response> {
  readonly request: MessageCodec<Request>;
  readonly response: MessageCodec<Response>;
  readonly version: number;
}

export interface ClientOptions {
  readonly world: World;
  readonly pool: BufferPool;
  readonly address: { readonly host: string; readonly port: number };
  readonly name: string;
  readonly gate: Pick<ClientGate, "pass">;
  readonly pending: PendingPromises;
  readonly timeoutMs: number;
}

export class Client {
  readonly name: string;
  /** Counts the connections, starting at 1. */
  connectionNumber = 0;
  readonly #options: ClientOptions;
  #connection: FrameClient | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.name = options.name;
  }

  /**
   * `encode` is called when the connection is open, just before the request is sent. `read` must copy what it needs
   * from the response, whose buffers are released afterwards. Rejects with `NoResponseError`.
   */
  async request<Request, Response, T>(
    api: Api<Request, Response>,
    encode: () => Encodable<Request>,
    read: (response: Response) => T,
  ): Promise<T> {
    const connection = await this.#connected();
    const { request, response, version } = api;
    const reply = connection.request((correlationId) =>
      encodeRequestFrame(request, version, correlationId, this.name, encode()),
    );
    const frame = await this.#awaitResponse(connection, reply);
    try {
      const { bodyStart } = decodeResponseHeader(response, version, frame.bytes);
      return read(response.decode(new Reader(frame.bytes, bodyStart), version));
    } finally {
      frame.release();
    }
  }

  /** Resolves when the connection is closed. */
  async close(): Promise<void> {
    const connection = this.#connection;
    this.#connection = undefined;
    connection?.close();
    await connection?.over;
  }

  nowMs(): number {
    return this.#options.world.clock.nowMs();
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#options.world.clock.setTimer(delayMs, resolve));
  }

  async #connected(): Promise<FrameClient> {
    const { world, pool, address, gate, pending } = this.#options;
    for (;;) {
      await gate.pass();
      if (this.#connection !== undefined) return this.#connection;
      try {
        const connecting = connectFrameClient(world, { ...address, pool, frameBytesMax, inFlightMax: 1 });
        const connection = await pending.watch(`connection of ${this.name}`, connecting, this.name);
        this.#connection = connection;
        this.connectionNumber++;
        void connection.over.then(() => {
          if (this.#connection === connection) this.#connection = undefined;
        });
      } catch {
        await this.sleep(reconnectPauseMs);
      }
    }
  }

  /** Waits for the response, the end of the connection or the timeout, whichever is first. */
  #awaitResponse(connection: FrameClient, response: Promise<SharedBuffer>): Promise<SharedBuffer> {
    const { world, pending, timeoutMs } = this.#options;
    const first = new Promise<SharedBuffer>((resolve, reject) => {
      let settled = false;
      const giveUp = (reason: string): void => {
        settled = true;
        reject(new NoResponseError(reason));
      };
      const timer = world.clock.setTimer(timeoutMs, () => {
        giveUp("the time was up");
        if (this.#connection === connection) this.#connection = undefined;
        connection.close();
      });
      response.then(
        (frame) => {
          if (settled) frame.release();
          else resolve(frame);
          timer.cancel();
        },
        (error: Error) => {
          if (!settled) giveUp(error.message);
          timer.cancel();
        },
      );
    });
    return pending.watch(`answer for ${this.name}`, first, this.name);
  }
}
