/**
 * A connection for large responses, with one request in flight. The socket reads directly into one buffer, because
 * allocating and joining chunks would cost more than the broker's whole fetch.
 */
import type { Socket } from "node:net";
import { decodeMessage, type Encodable, encodeRequestFrame, type MessageCodec } from "@samsa/protocol";
import { type Listener, openSocket } from "../raw-load.ts";

/** The length and the correlation id. */
const headerBytes = 8;
const silenceMsMax = 120_000;

export class ReadingConnection implements Disposable {
  readonly #buffer: Buffer;
  #socket!: Socket;
  #filled = 0;
  #response: PromiseWithResolvers<Buffer> | undefined;

  private constructor(buffer: Buffer) {
    this.#buffer = buffer;
  }

  /** Each response must fit into `buffer`. */
  static async open(listener: Listener, buffer: Buffer): Promise<ReadingConnection> {
    const connection = new ReadingConnection(buffer);
    const socket = await openSocket(listener, {
      buffer: () => buffer.subarray(connection.#filled),
      callback: (bytes) => connection.#take(bytes),
    });
    socket.once("close", () => connection.#response?.reject(new Error(`the connection to ${listener.address} ended`)));
    socket.setTimeout(silenceMsMax, () => socket.destroy());
    connection.#socket = socket;
    return connection;
  }

  /** Only for versions that are not flexible. The bytes in a response are valid until the next request. */
  async request<Request, Response>(
    requestCodec: MessageCodec<Request>,
    responseCodec: MessageCodec<Response>,
    version: number,
    message: Encodable<Request>,
  ): Promise<Response> {
    this.#response = Promise.withResolvers();
    this.#socket.write(Buffer.concat(encodeRequestFrame(requestCodec, version, 1, "bench", message)));
    return decodeMessage(responseCodec, version, await this.#response.promise);
  }

  #take(bytes: number): true {
    this.#filled += bytes;
    if (this.#filled < headerBytes) return true;
    const frameBytes = 4 + this.#buffer.readInt32BE(0);
    if (frameBytes > this.#buffer.length) throw new Error(`a response of ${frameBytes} bytes does not fit`);
    if (this.#filled < frameBytes) return true;
    this.#filled = 0;
    this.#response?.resolve(this.#buffer.subarray(headerBytes, frameBytes));
    return true;
  }

  [Symbol.dispose](): void {
    this.#socket.destroy();
  }
}
