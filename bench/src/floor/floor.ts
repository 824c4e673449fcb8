/**
 * The floor: a server that only validates and appends, on one thread. It shows the least CPU that a broker in Node needs
 * for the sweep's requests. It starts like a node: `node floor.ts start server.properties`.
 *
 * Invariant: a response is sent after the batches of its request were written.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { type Connection, type ConnectionOwner, createRealWorld, silentLogger } from "@samsa/env";
import { parseProperties } from "../../../packages/commands/src/properties/read-properties.ts";
import { FloorLog } from "./floor-log.ts";
import { handleRequest } from "./floor-requests.ts";

const lengthBytes = 4;
const frameBytesMax = 2 * 1024 * 1024;
/** Of each connection. Its requests are validated and written where they were read. */
const bufferBytes = 4 * frameBytesMax;

const properties = parseProperties(readFileSync(process.argv[3]!, "utf8"));
const log = new FloorLog(properties.get("log.dirs")!);
const responses: [Connection, Buffer[]][] = [];

function writeAndRespond(): void {
  log.write();
  for (const [connection, parts] of responses) connection.write(parts);
  responses.length = 0;
}

function accept(connection: Connection): ConnectionOwner {
  const buffer = Buffer.allocUnsafeSlow(bufferBytes);
  // The bytes of an incomplete frame.
  let [start, end] = [0, 0];
  return {
    buffer() {
      if (start > bufferBytes - frameBytesMax) {
        writeAndRespond();
        [start, end] = [0, buffer.copy(buffer, 0, start, end)];
      }
      return buffer.subarray(end);
    },
    received(length) {
      end += length;
      while (end - start >= lengthBytes) {
        const frameEnd = start + lengthBytes + buffer.readUInt32BE(start);
        assert(frameEnd - start <= frameBytesMax, "the request is too large for the floor");
        if (frameEnd > end) break;
        const response = handleRequest(log, buffer.subarray(start + lengthBytes, frameEnd));
        if (responses.push([connection, response]) === 1) setImmediate(writeAndRespond);
        start = frameEnd;
      }
    },
    closed() {},
  };
}

const { hostname, port } = new URL(properties.get("listeners")!.split(",")[0]!);
await createRealWorld({ logger: silentLogger }).network.listen({ host: hostname, port: Number(port) }, accept);
