/**
 * The least that a Node process can do with such requests: frames of one known size are received, checked, written and
 * acknowledged with four bytes; or a range of a file is sent for each. No protocol, no log. What Samsa costs above it
 * is the distance to the limit (bench/README.md).
 *
 *   bare-loop.ts receive FRAME_BYTES FILE    frames with their length in front; one byte more or less and it ends
 *   bare-loop.ts send RESPONSE_BYTES FILE    a response of so many bytes of the file for every 4 bytes
 * Prints its port.
 */
import assert from "node:assert";
import { openSync, readSync, writevSync } from "node:fs";
import net from "node:net";
import { crc32c } from "@samsa/protocol/records";

const [verb, size, path = ""] = process.argv.slice(2);
const payloadBytes = Number(size);
const ringBytes = 1024 * 1024;
const lengthBytes = 4;
const file = openSync(path, verb === "receive" ? "w" : "r");
let position = 0;

/**
 * Frames are consecutive in a ring buffer. Everything received in one turn of the event loop is written and
 * acknowledged at once, as in Samsa.
 */
function receive(): Receiver {
  const frameBytes = lengthBytes + payloadBytes;
  const ring = Buffer.allocUnsafeSlow(frameBytes * Math.max(2, Math.floor(ringBytes / frameBytes)));
  let filled = 0;
  let written = 0;
  let isScheduled = false;

  const writeFrames = (socket: net.Socket): void => {
    const frames = Math.floor((filled - written) / frameBytes);
    if (frames > 0) {
      const payloads = Array.from({ length: frames }, (_, index) => {
        const at = written + index * frameBytes;
        assert.equal(ring.readInt32BE(at), payloadBytes);
        return ring.subarray(at + lengthBytes, at + frameBytes);
      });
      for (const payload of payloads) crc32c(payload);
      writevSync(file, payloads, position);
      position += frames * payloadBytes;
      written += frames * frameBytes;
      socket.write(responsesOf(frames));
    }
    if (written === ring.length) filled = written = 0;
  };
  return {
    buffer: () => ring.subarray(filled),
    received(count, socket) {
      filled += count;
      if (filled === ring.length) writeFrames(socket);
      if (isScheduled || filled - written < frameBytes) return;
      isScheduled = true;
      setImmediate(() => {
        isScheduled = false;
        writeFrames(socket);
      });
    },
  };
}

const oneResponse = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0]);
const responses = new Map<number, Buffer>();
function responsesOf(frames: number): Buffer {
  const known = responses.get(frames);
  if (known !== undefined) return known;
  const made = Buffer.concat(Array.from({ length: frames }, () => oneResponse));
  responses.set(frames, made);
  return made;
}

/** Sends one response after the other, so that its memory is free once it is written. */
function send(): Receiver {
  const request = Buffer.alloc(lengthBytes);
  const response = Buffer.allocUnsafeSlow(lengthBytes + payloadBytes);
  response.writeInt32BE(payloadBytes);
  let filled = 0;
  return {
    buffer: () => request.subarray(filled),
    received(count, socket) {
      filled += count;
      if (filled < lengthBytes) return;
      filled = 0;
      const read = readSync(file, response, lengthBytes, payloadBytes, position);
      assert.equal(read, payloadBytes);
      position += payloadBytes;
      socket.write(response);
    },
  };
}

interface Receiver {
  buffer(): Buffer;
  received(count: number, socket: net.Socket): void;
}

/**
 * A server's socket reads into its own memory only if it is created again around the handle
 * (docs/internals/network.md#reading).
 */
function serve(accepted: net.Socket, receiver: Receiver): void {
  const handle: unknown = Reflect.get(accepted, "_handle");
  assert(typeof handle === "object" && handle !== null);
  Reflect.set(accepted, "_handle", null);
  accepted.destroy();
  const firstByte = Buffer.alloc(1);
  let target: Buffer | undefined;
  const options: net.SocketConstructorOpts = {
    noDelay: true,
    onread: {
      // Node requests the first buffer at once and fills it completely, and then requests a new one each time.
      buffer: () => {
        const next = target === undefined ? firstByte : receiver.buffer();
        target = next;
        return next;
      },
      callback: (count) => {
        if (target === firstByte) {
          firstByte.copy(receiver.buffer());
          target = Buffer.alloc(0);
        }
        receiver.received(count, socket);
        return true;
      },
    },
  };
  Reflect.set(options, "handle", handle);
  const socket = new net.Socket(options);
  socket.on("error", () => socket.destroy());
  socket.resume();
}

const server = net.createServer({ pauseOnConnect: true }, (accepted) =>
  serve(accepted, verb === "send" ? send() : receive()),
);
server.listen(0, "127.0.0.1", () => {
  const address = server.address();
  assert(typeof address === "object" && address !== null);
  console.log(`port ${address.port}`);
});
