/**
 * A TCP connection over Node's socket.
 *
 * Fast reading: with `onread`, Node lets the kernel fill our buffers, but it requests the first one when the socket is
 * created, before it is connected. That first buffer has a single byte, which is then copied to the owner's first
 * buffer; all later reads go directly to the owner's buffers.
 *
 * Invariants: the owner is not called after `closed`; a write's `done` is called once, before `closed`.
 */
import assert from "node:assert";
import fs from "node:fs";
import net from "node:net";
import type { BufferOrFileRange, Connection, ConnectionOwner, SocketFactory, TlsOptions } from "../network.ts";
import { realClock } from "./clock.ts";
import { stepBytes } from "./encrypted-steps.ts";
import { FileRangeWriteQueue } from "./range-writes.ts";
import {
  bytesAcceptedByKernel,
  detachSocketHandle,
  fileDescriptorOfHandle,
  nativeSocketHandle,
  readTlsSocketInto,
} from "./socket-handle.ts";
import { loadZeroCopySystemCalls } from "./system-calls.ts";
import { connectTls } from "./tls.ts";
import type { TlsListener } from "./tls-listener.ts";

type Done = (error: Error | undefined) => void;

/**
 * Keep-alive probes stop NATs from forgetting an idle connection, and end a dead one. The kernel's default is two hours,
 * and load balancers forget after a minute or more.
 */
export const tcpOptions = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 30_000 } as const;

export class RealConnection implements Connection {
  readonly id: number;
  localAddress = "";
  localPort = 0;
  remoteAddress = "";
  remotePort = 0;
  peerCertificate: Buffer | undefined;
  /** Replaced by the TLS socket after the handshake. */
  #socket: net.Socket;
  readonly #fast: boolean;
  readonly #firstByte = Buffer.allocUnsafe(1);
  #owner: ConnectionOwner | undefined;
  #firstByteCame = false;
  #opened = false;
  #isEncrypted = false;
  /** The TCP socket below an accepted TLS socket: only it knows the progress of a large write. */
  #carrier: net.Socket | undefined;
  #writtenNow = 0;
  #rangeWrites: FileRangeWriteQueue | undefined;
  /** The callbacks of writes that the kernel accepted immediately. */
  #written: ((error?: null) => void)[] = [];
  readonly #callWritten = (): void => {
    const callbacks = this.#written;
    this.#written = [];
    for (const written of callbacks) written();
  };
  /** The handle that `#descriptor` belongs to. */
  #knownHandle: unknown;
  #descriptor = -1;
  #paused = false;
  #error: Error | undefined;

  private constructor(id: number, fast: boolean, accepted: net.Socket | undefined) {
    this.id = id;
    const handle = fast && accepted !== undefined ? detachSocketHandle(accepted) : undefined;
    this.#fast = handle !== undefined || (fast && accepted === undefined);
    this.#socket = handle === undefined && accepted !== undefined ? accepted : this.#createSocket(handle);
  }

  static accept(
    id: number,
    fast: boolean,
    accepted: net.Socket,
    ownerOf: (connection: Connection) => ConnectionOwner,
  ): void {
    const connection = new RealConnection(id, fast, accepted);
    connection.#learnAddresses();
    connection.#begin(ownerOf(connection));
    connection.#open();
  }

  static connect(
    id: number,
    fast: boolean,
    address: { host: string; port: number },
    owner: ConnectionOwner,
  ): RealConnection {
    const connection = new RealConnection(id, fast, undefined);
    connection.remoteAddress = address.host;
    connection.remotePort = address.port;
    connection.#begin(owner);
    connection.#socket.once("connect", () => {
      connection.#learnAddresses();
      connection.#open();
    });
    connection.#socket.connect(address);
    return connection;
  }

  static acceptEncrypted(
    id: number,
    tls: TlsListener,
    accepted: net.Socket,
    ownerOf: (connection: Connection) => ConnectionOwner,
  ): void {
    const connection = new RealConnection(id, false, accepted);
    connection.#isEncrypted = true;
    connection.#learnAddresses();
    const owner = ownerOf(connection);
    connection.#own(owner);
    tls.accept(accepted, (socket) => {
      connection.#carrier = accepted;
      connection.#socket = socket;
      connection.peerCertificate = socket.authorized ? socket.getPeerX509Certificate()?.raw : undefined;
      connection.#begin(owner);
      connection.#reuseDecryptedMemory();
      connection.#open();
    });
  }

  static connectEncrypted(
    id: number,
    address: { readonly host: string; readonly port: number; readonly tls: TlsOptions },
    owner: ConnectionOwner,
  ): RealConnection {
    const socket = connectTls(address);
    const connection = new RealConnection(id, false, socket);
    connection.#isEncrypted = true;
    connection.remoteAddress = address.host;
    connection.remotePort = address.port;
    connection.#begin(owner);
    socket.once("secureConnect", () => {
      socket.setNoDelay(tcpOptions.noDelay).setKeepAlive(tcpOptions.keepAlive, tcpOptions.keepAliveInitialDelay);
      connection.#learnAddresses();
      connection.#reuseDecryptedMemory();
      connection.#open();
    });
    return connection;
  }

  /** Does not use the fast paths, because the socket may encrypt or wrap what is written to it. */
  static connectWith(
    id: number,
    { host, port }: { readonly host: string; readonly port: number },
    createSocket: SocketFactory,
    owner: ConnectionOwner,
  ): RealConnection {
    let connection: RealConnection | undefined;
    const open = (): void => {
      if (connection === undefined || connection.#opened || connection.#socket.destroyed) return;
      connection.#learnAddresses();
      connection.#open();
    };
    // The factory may call `onConnect` before it returns.
    const socket = createSocket({ host, port, onConnect: () => realClock.defer(open) }) as net.Socket;
    assert(typeof socket?.on === "function", "createSocket must return a socket");
    connection = new RealConnection(id, false, socket);
    connection.#isEncrypted = true;
    connection.remoteAddress = host;
    connection.remotePort = port;
    connection.#begin(owner);
    return connection;
  }

  #createSocket(handle: object | undefined): net.Socket {
    const options: net.SocketConstructorOpts = { ...tcpOptions };
    if (this.#fast) {
      options.onread = {
        buffer: () => this.#nextBuffer(),
        callback: (length) => {
          this.#receive(length);
          return true;
        },
      };
    }
    if (handle !== undefined) {
      // Undocumented options that Node's server uses for its sockets.
      Reflect.set(options, "handle", handle);
      Reflect.set(options, "pauseOnCreate", true);
    }
    return new net.Socket(options);
  }

  #learnAddresses(): void {
    this.localAddress = this.#socket.localAddress ?? this.localAddress;
    this.localPort = this.#socket.localPort ?? this.localPort;
    this.remoteAddress = this.#socket.remoteAddress ?? this.remoteAddress;
    this.remotePort = this.#socket.remotePort ?? this.remotePort;
  }

  #own(owner: ConnectionOwner): void {
    this.#owner = owner;
    this.#socket.on("error", (error) => {
      this.#error ??= error;
      // Node does not close a socket that has received a TLS alert.
      if (this.#isEncrypted) this.#socket.destroy();
    });
    this.#socket.once("close", () => {
      // Both the TLS socket and the TCP socket below it emit `close`.
      if (this.#owner === undefined) return;
      this.#callWritten();
      this.#rangeWrites?.closed();
      this.#owner = undefined;
      owner.closed(this.#error);
    });
  }

  #begin(owner: ConnectionOwner): void {
    this.#own(owner);
    if (!this.#fast) this.#socket.on("data", (chunk: Buffer) => this.#copyOut(chunk));
    // Adding a data listener starts the socket, which must wait for `opened`.
    this.#socket.pause();
  }

  #open(): void {
    this.#opened = true;
    this.#owner?.opened?.(this);
    if (!this.#paused) this.#socket.resume();
  }

  #nextBuffer(): Buffer {
    if (!this.#firstByteCame || this.#socket.destroyed || this.#owner === undefined) return this.#firstByte;
    const buffer = this.#owner.buffer();
    assert(buffer.length > 0, "the receive buffer must not be empty");
    return buffer;
  }

  #receive(length: number): void {
    if (this.#firstByteCame) {
      this.#owner?.received(length);
      return;
    }
    this.#firstByteCame = true;
    this.#firstByte.copy(this.#nextBuffer());
    this.#owner?.received(1);
  }

  /**
   * Node would allocate a buffer for each TLS record, and under load these cause several full garbage collections a
   * second. OpenSSL passes on all that it has decrypted even after a pause, so those bytes wait in the stream.
   */
  #reuseDecryptedMemory(): void {
    const socket = this.#socket;
    decrypted ??= Buffer.allocUnsafeSlow(tlsRecordBytesMax);
    readTlsSocketInto(socket, decrypted, (length, bytes) => {
      if (this.#paused || socket.readableLength > 0) return socket.push(Buffer.copyBytesFrom(bytes, 0, length));
      this.#copyOut(length === bytes.length ? bytes : bytes.subarray(0, length));
      return true;
    });
  }

  /** Copies data if `onread` is not used. If the owner pauses, the rest goes back to the stream. */
  #copyOut(chunk: Buffer): void {
    let taken = 0;
    while (taken < chunk.length) {
      if (this.#socket.destroyed || this.#owner === undefined) return;
      if (this.#paused) {
        this.#socket.unshift(Buffer.copyBytesFrom(chunk, taken));
        return;
      }
      const buffer = this.#owner.buffer();
      assert(buffer.length > 0, "the receive buffer must not be empty");
      const length = chunk.copy(buffer, 0, taken);
      taken += length;
      this.#owner.received(length);
    }
  }

  get queuedBytes(): number {
    return this.#socket.writableLength + (this.#rangeWrites?.queuedBytes ?? 0);
  }

  get sentBytes(): number {
    return (
      this.#writtenNow + (this.#rangeWrites?.directBytes ?? 0) + bytesAcceptedByKernel(this.#carrier ?? this.#socket)
    );
  }

  get sendsRanges(): boolean {
    const canSend = this.#isEncrypted ? this.#carrier !== undefined : this.#opened && this.#descriptorNow() >= 0;
    return canSend && loadZeroCopySystemCalls() !== undefined;
  }

  write(parts: readonly BufferOrFileRange[], done?: Done): void {
    const socket = this.#socket;
    const written = (error?: Error | null): void => {
      // Writes that `destroy` has aborted call back without an error.
      const failure = error ?? (socket.destroyed ? (this.#error ?? new Error("The connection was closed")) : undefined);
      done?.(failure);
      if (failure === undefined && this.queuedBytes === 0) this.#owner?.drained?.();
    };
    if (this.#rangeWrites?.isEmpty === false || !areBuffers(parts) || this.#needsSteps(parts)) {
      this.#rangeWrites ??= new FileRangeWriteQueue(socket, { isEncrypted: this.#isEncrypted });
      // After `close` nothing else would call back.
      if (socket.destroyed) this.#callWrittenLater(written);
      else this.#rangeWrites.add(parts, written);
      return;
    }
    if (totalBytes(parts, joinedBytesMax) <= joinedBytesMax) {
      const joined = parts.length === 1 ? (parts[0] ?? nothing) : Buffer.concat(parts);
      const count = this.#writeNow(joined);
      if (count > 0 && count === joined.length) this.#callWrittenLater(written);
      else socket.write(count === 0 ? joined : joined.subarray(count), written);
      return;
    }
    const last = parts.length - 1;
    if (last > 0) socket.cork();
    for (let index = 0; index < last; index++) socket.write(parts[index] ?? nothing);
    socket.write(parts[last] ?? nothing, written);
    if (last > 0) socket.uncork();
  }

  #needsSteps(parts: readonly Buffer[]): boolean {
    return this.#carrier !== undefined && totalBytes(parts, stepBytes) > stepBytes;
  }

  #callWrittenLater(written: (error?: null) => void): void {
    this.#written.push(written);
    if (this.#written.length === 1) realClock.defer(this.#callWritten);
  }

  /**
   * Writes directly to the socket and returns how many bytes the kernel accepted. One system call costs a fraction of
   * the path through Node's streams, which handle the rest, later writes, and all errors.
   */
  #writeNow(bytes: Buffer): number {
    const socket = this.#socket;
    if (this.#isEncrypted || !this.#opened || bytes.length === 0 || socket.writableLength > 0 || !socket.writable)
      return 0;
    const descriptor = this.#descriptorNow();
    if (descriptor < 0) return 0;
    try {
      const count = fs.writeSync(descriptor, bytes);
      this.#writtenNow += count;
      return count;
    } catch {
      return 0;
    }
  }

  /**
   * Returns the socket's file descriptor. A closed socket has no handle, so a cached descriptor is never used after
   * that.
   */
  #descriptorNow(): number {
    const handle = nativeSocketHandle(this.#socket);
    if (handle !== this.#knownHandle) {
      this.#knownHandle = handle;
      this.#descriptor = fileDescriptorOfHandle(handle);
    }
    return this.#descriptor;
  }

  pause(): void {
    this.#paused = true;
    this.#socket.pause();
  }

  resume(): void {
    this.#paused = false;
    if (this.#opened) this.#socket.resume();
  }

  end(): void {
    if (this.#rangeWrites?.isEmpty === false) this.#rangeWrites.whenEmpty(() => this.end());
    else this.#socket.end(() => this.#socket.destroy());
  }

  destroy(error?: Error): void {
    this.#socket.destroy(error);
  }
}

const nothing = Buffer.alloc(0);
const tlsRecordBytesMax = 16 * 1024;
/** Shared by all TLS connections, which copy a record out before the next one is decrypted. */
let decrypted: Buffer | undefined;
/** Up to this size, joining the parts is cheaper than writing them one by one. */
const joinedBytesMax = 8 * 1024;

function areBuffers(parts: readonly BufferOrFileRange[]): parts is readonly Buffer[] {
  return parts.every(ArrayBuffer.isView);
}

/** Returns the size of the parts; stops counting above `enough`. */
function totalBytes(parts: readonly Buffer[], enough: number): number {
  let bytes = 0;
  for (const part of parts) {
    bytes += part.length;
    if (bytes > enough) break;
  }
  return bytes;
}
