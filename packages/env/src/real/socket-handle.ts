/**
 * The only code that uses undocumented properties of Node: the handle of a socket (docs/internals/network.md#reading).
 */
import type net from "node:net";

/** Returns null if the socket is closed. A plain property access, which V8 can optimize. */
export function nativeSocketHandle(socket: net.Socket): unknown {
  return (socket as unknown as { readonly _handle: unknown })._handle;
}

/**
 * Removes the handle from a socket that has not read yet and destroys the socket, so that the server no longer counts
 * it. Returns undefined, and changes nothing, if this version of Node has other handles.
 */
export function detachSocketHandle(socket: net.Socket): object | undefined {
  const handle = nativeSocketHandle(socket);
  if (!takesUserBuffer(handle)) return undefined;
  Reflect.set(socket, "_handle", null);
  socket.destroy();
  return handle;
}

/**
 * Does for a TLS socket what the option `onread` does, which Node ignores for a socket that it has accepted. Changes
 * nothing if this runtime has other sockets, which then keep emitting `data`.
 */
export function readTlsSocketInto(
  socket: net.Socket,
  buffer: Buffer,
  callback: (length: number, buffer: Buffer) => boolean,
): void {
  const handle = nativeSocketHandle(socket);
  const keys = Object.getOwnPropertySymbols(socket);
  const [bufferKey, callbackKey] = ["kBuffer", "kBufferCb"].map((name) => keys.find((key) => key.description === name));
  if (!takesUserBuffer(handle) || bufferKey === undefined || callbackKey === undefined) return;
  Object.assign(socket, { [bufferKey]: buffer, [callbackKey]: callback });
  handle.useUserBuffer(buffer);
}

function takesUserBuffer(handle: unknown): handle is { useUserBuffer(buffer: Buffer): void } {
  return typeof handle === "object" && handle !== null && typeof Reflect.get(handle, "useUserBuffer") === "function";
}

/** Returns the TCP socket below a TLS socket, which keeps its address after it is closed. */
export function underlyingTcpSocket(socket: net.Socket): net.Socket {
  return (Reflect.get(socket, "_parent") as net.Socket | undefined | null) ?? socket;
}

/**
 * Returns the file descriptor of a socket's handle; -1 if it is closed, or if this platform or version of Node has
 * none.
 */
export function fileDescriptorOfHandle(handle: unknown): number {
  return typeof handle === "object" && handle !== null && "fd" in handle && typeof handle.fd === "number"
    ? handle.fd
    : -1;
}

/**
 * Returns how many bytes the kernel has accepted, including part of a write in progress if this version of Node reports
 * that.
 */
export function bytesAcceptedByKernel(socket: net.Socket): number {
  const handle = nativeSocketHandle(socket);
  if (typeof handle === "object" && handle !== null && "writeQueueSize" in handle && "bytesWritten" in handle) {
    const { writeQueueSize, bytesWritten } = handle;
    if (typeof writeQueueSize === "number" && typeof bytesWritten === "number") return bytesWritten - writeQueueSize;
  }
  return socket.bytesWritten - socket.writableLength;
}

/** An invalid TLS record. */
const brokenRecord = Buffer.from([0x17, 0x03, 0x03, 0x00, 0x20, ...Buffer.alloc(32)]);

/**
 * Sends a fatal alert on a TLS socket, so that the peer knows that it was refused and need not retry. Node has no
 * function for it, but OpenSSL sends an alert when it reads an invalid record.
 */
export function sendTlsAlert(socket: net.Socket): void {
  const handle = nativeSocketHandle(socket);
  if (typeof handle === "object" && handle !== null && "receive" in handle && typeof handle.receive === "function") {
    handle.receive(brokenRecord);
  }
}
