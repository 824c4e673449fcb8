/**
 * The client's end of a connection: sends requests with correlation ids and matches the responses, which Kafka sends in
 * order.
 *
 * Invariants: at most `inFlightMax` requests wait for a response; every request's promise settles exactly once, with
 * the response frame (the caller owns one reference) or with the error that closed the connection; a response with an
 * unexpected correlation id closes the connection, because all later ones would be unreliable.
 */
import assert from "node:assert";
import type { BufferPool, Connection, ConnectionOwner, SharedBuffer, World } from "@samsa/env";
import { decodeResponseHeader, type Encodable, encodeRequestFrame, type MessageCodec, Reader } from "@samsa/protocol";
import { createSharedReadBuffer, FrameReader, type FrameReaderOptions, type FrameReceiver } from "./frame-reader.ts";
import { FrameWriter } from "./frame-writer.ts";

/** A client has few connections, so it can afford to receive a large fetch without copying it into larger buffers. */
const preallocatedResponseBytesMax = 16 * 1024 * 1024;

export interface FrameClientOptions {
  readonly host: string;
  readonly port: number;
  readonly pool: BufferPool;
  readonly frameBytesMax: number;
  /**
   * The size limit for the first response, to detect servers that do not speak Kafka's protocol: their text, read as a
   * length, is a large number.
   */
  readonly firstFrameBytesMax?: number;
  readonly inFlightMax: number;
  /** Sent in the header of every request. */
  readonly clientId?: string;
  /** Closes the connection at once, even while it is being established. */
  readonly signal?: AbortSignal;
}

export interface ApiCodecs<Q, R> {
  readonly request: MessageCodec<Q>;
  readonly response: MessageCodec<R>;
}

export interface ReceivedResponse<R> {
  readonly message: R;
  /** Contains the message's bytes. The caller owns one reference. */
  readonly frame: SharedBuffer;
}

/** Encodes a request's frame, including its length. */
export type RequestEncoder = (correlationId: number) => readonly Buffer[];

export interface FrameClient {
  /** The number of requests that wait for a response. */
  readonly inFlight: number;
  /** Whether a part of a response has arrived. */
  readonly isReceiving: boolean;
  /**
   * When the peer last showed that the connection works, by the monotonic clock: it has sent bytes, or has made room for
   * queued ones since the previous call.
   */
  progressMs(): number;
  /**
   * Sends a message and resolves with its response. Rejects with `unencodableRequestErrorCode` if it cannot be encoded, and with
   * ProtocolError if the response cannot be decoded.
   */
  call<Q, R>(api: ApiCodecs<Q, R>, version: number, message: Encodable<Q>): Promise<ReceivedResponse<R>>;
  /** Resolves with the response frame, including its header but not its length. */
  request(encode: RequestEncoder): Promise<SharedBuffer>;
  /** Sends a request without a response (Produce with acks 0). Resolves when the kernel has accepted its bytes. */
  send(encode: RequestEncoder): Promise<void>;
  /** Sends bytes unchanged, whether they are valid frames or not. */
  sendRaw(parts: readonly Buffer[]): void;
  /** Closes the connection after everything is sent. */
  close(): void;
  /** Resolves when the connection is closed, with the error if there was one. */
  readonly over: Promise<Error | undefined>;
}

/** Resolves when connected. Rejects with the platform's error. */
export function connectFrameClient(world: World, options: FrameClientOptions): Promise<FrameClient> {
  return new Promise((resolve, reject) => {
    const owner = new ClientConnection(world, options, resolve, reject);
    const connection = world.network.connect(options, owner);
    options.signal?.addEventListener("abort", () => connection.destroy(), { once: true });
  });
}

/** The code of errors that make retries pointless: the server does not speak Kafka's protocol. */
export const invalidResponseErrorCode = "ERR_NOT_AN_ANSWER";
/**
 * The code for a request that cannot be encoded in its version. Nothing was sent, and the connection remains usable.
 */
export const unencodableRequestErrorCode = "ERR_NOT_WRITABLE";

function invalidResponse(message: string): Error {
  return Object.assign(new Error(message), { code: invalidResponseErrorCode });
}

interface Waiting {
  readonly correlationId: number;
  readonly resolve: (frame: SharedBuffer) => void;
  readonly reject: (error: Error) => void;
}

class ClientConnection implements ConnectionOwner, FrameReceiver {
  readonly #options: FrameClientOptions;
  readonly #world: World;
  readonly #reader: FrameReader;
  readonly #connected: (client: FrameClient) => void;
  readonly #failed: (error: Error) => void;
  readonly #settleOver: (error: Error | undefined) => void;
  readonly #over: Promise<Error | undefined>;
  readonly #waiting: Waiting[] = [];
  #nextCorrelationId = 0;
  #ended = false;
  #hasResponse = false;
  #progressMs = Number.NEGATIVE_INFINITY;
  /** The connection's `sentBytes` at the last look, if the kernel's buffer was full then. */
  #blockedAtBytes = Number.POSITIVE_INFINITY;

  constructor(
    world: World,
    options: FrameClientOptions,
    connected: (client: FrameClient) => void,
    failed: (error: Error) => void,
  ) {
    this.#world = world;
    this.#options = options;
    this.#connected = connected;
    this.#failed = failed;
    this.#nextCorrelationId += world.countsFrom ?? 0;
    this.#reader = new FrameReader(this.#limits(), this);
    const over = Promise.withResolvers<Error | undefined>();
    this.#over = over.promise;
    this.#settleOver = over.resolve;
  }

  #limits(): FrameReaderOptions {
    const { pool, frameBytesMax, firstFrameBytesMax = frameBytesMax } = this.#options;
    const hasResponse = () => this.#hasResponse;
    return {
      pool,
      scratch: createSharedReadBuffer(),
      preallocatedBytesMax: preallocatedResponseBytesMax,
      get frameBytesMax() {
        return hasResponse() ? frameBytesMax : firstFrameBytesMax;
      },
    };
  }

  opened(connection: Connection): void {
    this.#connected(this.#client(connection));
  }

  buffer(): Buffer {
    return this.#reader.buffer();
  }

  received(length: number): void {
    this.#progressMs = this.#world.clock.monotonicMs();
    this.#reader.received(length);
  }

  frame(frame: SharedBuffer): void {
    const oldest = this.#waiting[0];
    if (oldest === undefined || frame.bytes.length < 4 || frame.bytes.readInt32BE(0) !== oldest.correlationId) {
      frame.release();
      this.closed(invalidResponse("a response's correlation id does not match the oldest pending request"));
      return;
    }
    this.#waiting.shift();
    this.#hasResponse = true;
    oldest.resolve(frame);
  }

  growing(): undefined {}

  refused(reason: string): void {
    this.closed(invalidResponse(`closed because of ${reason}`));
  }

  closed(error: Error | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#reader.stop();
    this.#failed(error ?? new Error("the connection was closed"));
    for (const { reject } of this.#waiting.splice(0)) reject(error ?? new Error("the connection was closed"));
    this.#settleOver(error);
  }

  #client(connection: Connection): FrameClient {
    const writer = new FrameWriter(connection, this.#world.clock);
    const waiting = this.#waiting;
    const reader = this.#reader;
    const over = this.#over;
    void over.then((error) => {
      writer.end(error);
      connection.destroy();
    });
    return {
      over,
      get inFlight() {
        return waiting.length;
      },
      get isReceiving() {
        return reader.hasPartialFrame;
      },
      progressMs: () => this.#noteSendProgress(connection),
      call: (api, version, message) => this.#call(writer, api, version, message),
      request: (encode) => this.#request(writer, encode),
      send: (encode) =>
        new Promise((resolve, reject) =>
          writer.send(encode(this.#correlationId()), (error) => (error === undefined ? resolve() : reject(error))),
        ),
      sendRaw: (parts) => writer.send(parts),
      close() {
        writer.flush();
        connection.end();
      },
    };
  }

  /** A kernel whose buffer has room also accepts bytes for a dead connection. */
  #noteSendProgress({ sentBytes, queuedBytes }: Connection): number {
    if (sentBytes > this.#blockedAtBytes) this.#progressMs = this.#world.clock.monotonicMs();
    this.#blockedAtBytes = queuedBytes > 0 ? sentBytes : Number.POSITIVE_INFINITY;
    return this.#progressMs;
  }

  /** An int32 in the header. It wraps around to the smallest value, as in Java's client. */
  #correlationId(): number {
    const id = this.#nextCorrelationId;
    this.#nextCorrelationId = (id + 1) | 0;
    return id;
  }

  async #call<Q, R>(
    writer: FrameWriter,
    { request, response }: ApiCodecs<Q, R>,
    version: number,
    message: Encodable<Q>,
  ): Promise<ReceivedResponse<R>> {
    const clientId = this.#options.clientId ?? null;
    const frame = await this.#request(writer, (id) => {
      try {
        return encodeRequestFrame(request, version, id, clientId, message);
      } catch (cause) {
        throw Object.assign(new Error(messageOf(cause), { cause }), { code: unencodableRequestErrorCode });
      }
    });
    try {
      const { bodyStart } = decodeResponseHeader(response, version, frame.bytes);
      const result = response.decode(new Reader(frame.bytes, bodyStart), version);
      return { message: result, frame };
    } catch (error) {
      frame.release();
      throw error;
    }
  }

  #request(writer: FrameWriter, encode: RequestEncoder): Promise<SharedBuffer> {
    assert(this.#waiting.length < this.#options.inFlightMax, "too many requests in flight");
    if (this.#ended) return Promise.reject(new Error("the connection is closed"));
    return new Promise((resolve, reject) => {
      const correlationId = this.#correlationId();
      // Encode first: if that fails, no response may be expected, or it would take the next request's.
      const parts = encode(correlationId);
      this.#waiting.push({ correlationId, resolve, reject });
      writer.send(parts);
      // Waiting for further requests would cost a single one a turn of the event loop.
      if (this.#waiting.length === 1) writer.flush();
    });
  }
}

function messageOf(error: unknown): string {
  return typeof error === "object" && error !== null && "message" in error ? String(error.message) : String(error);
}
