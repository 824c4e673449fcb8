/**
 * A connection through a WebSocket, in Node and in web pages. The contents of its binary messages are the bytes of the
 * connection; where one message ends and the next begins has no meaning.
 *
 * Invariant: the owner is not called after `closed`.
 */
import type { Clock } from "../clock.ts";
import type { Connection, ConnectionOwner } from "../network.ts";

/** Servers limit the size of a message, and a large one delays everything behind it. */
const messageBytesMax = 64 * 1024;
/** `WebSocket.OPEN` */
const openState = 1;
/** A WebSocket has no event for sent data, so it is checked this often while a caller waits for that. */
const sentLookMs = 20;
const regularCode = 1000;
/** The code for a connection that was closed without a code. */
const noCode = 1005;

type Done = (error: Error | undefined) => void;

export class WebSocketConnection implements Connection {
  readonly id: number;
  readonly localAddress = "";
  readonly localPort = 0;
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly #clock: Clock;
  #socket: WebSocket | undefined;
  #owner: ConnectionOwner | undefined;
  /** What has arrived while the owner had paused. */
  readonly #received: Uint8Array[] = [];
  #isPaused = false;
  #isOpen = false;
  #sentBytes = 0;
  readonly #writes: Done[] = [];

  constructor(
    id: number,
    { url, host, port }: { readonly url: string; readonly host: string; readonly port: number },
    { clock, owner }: { readonly clock: Clock; readonly owner: ConnectionOwner },
  ) {
    this.id = id;
    this.remoteAddress = host;
    this.remotePort = port;
    this.#clock = clock;
    this.#owner = owner;
    try {
      this.#socket = new WebSocket(url);
      this.#listen(this.#socket);
    } catch (error) {
      // Browsers refuse some addresses at once, such as ws:// in a page from https://.
      this.destroy(Error.isError(error) ? error : new Error(String(error)));
    }
  }

  #listen(socket: WebSocket): void {
    socket.binaryType = "arraybuffer";
    socket.addEventListener("open", () => {
      this.#isOpen = true;
      this.#owner?.opened?.(this);
    });
    socket.addEventListener("message", ({ data }: { readonly data: string | ArrayBuffer }) => {
      if (typeof data === "string") {
        this.destroy(new Error("the server has sent text, so it is not a gateway to Kafka"));
        return;
      }
      this.#received.push(new Uint8Array(data));
      this.#deliver();
    });
    socket.addEventListener("close", ({ code, reason }) => this.#closed(this.#failureOf(code, reason)));
    // Without a listener, Node would report the error as uncaught. The event `close` follows.
    socket.addEventListener("error", () => {});
  }

  #failureOf(code: number, reason: string): Error | undefined {
    if (this.#isOpen && (code === regularCode || code === noCode)) return undefined;
    const explained = reason === "" ? `code ${code}` : `${reason} (code ${code})`;
    // Neither browsers nor Node report why a WebSocket was not opened.
    const message = this.#isOpen
      ? `the WebSocket was closed: ${explained}`
      : "the WebSocket was not opened; is the address right, its certificate trusted, and this page's origin allowed?";
    return Object.assign(new Error(message), {
      code: this.#isOpen ? "ERR_WEB_SOCKET_CLOSED" : "ERR_WEB_SOCKET_NOT_OPENED",
    });
  }

  #deliver(): void {
    while (!this.#isPaused && this.#owner !== undefined) {
      const [first] = this.#received;
      if (first === undefined) return;
      const buffer = this.#owner.buffer();
      const count = Math.min(buffer.length, first.length);
      buffer.set(first.subarray(0, count));
      if (count === first.length) this.#received.shift();
      else this.#received[0] = first.subarray(count);
      this.#owner.received(count);
    }
  }

  get queuedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  get sentBytes(): number {
    return this.#sentBytes - this.queuedBytes;
  }

  write(parts: readonly Buffer[], done?: Done): void {
    const bytes = parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts);
    if (this.#socket?.readyState === openState)
      for (let at = 0; at < bytes.length; at += messageBytesMax)
        this.#socket.send(bytes.subarray(at, at + messageBytesMax) as Uint8Array<ArrayBuffer>);
    this.#sentBytes += bytes.length;
    this.#writes.push(done ?? (() => {}));
    if (this.#writes.length === 1) this.#clock.defer(() => this.#lookForSent());
  }

  #lookForSent(): void {
    // After the end nothing is sent any more, and `closed` reports that.
    if (this.#owner === undefined || this.#socket?.readyState !== openState) return;
    if (this.queuedBytes > 0) {
      this.#clock.setTimer(sentLookMs, () => this.#lookForSent(), { background: true });
      return;
    }
    for (const done of this.#writes.splice(0)) done(undefined);
    this.#owner.drained?.();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#clock.defer(() => this.#deliver());
  }

  end(): void {
    this.#socket?.close();
  }

  /** Does not wait for the server, which may be unreachable. */
  destroy(error?: Error): void {
    this.#socket?.close();
    this.#clock.defer(() => this.#closed(error));
  }

  #closed(error: Error | undefined): void {
    const owner = this.#owner;
    if (owner === undefined) return;
    this.#owner = undefined;
    for (const done of this.#writes.splice(0)) done(error ?? new Error("the connection was closed"));
    owner.closed(error);
  }
}
