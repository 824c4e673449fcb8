/**
 * One exchange alone: a response that cannot be encoded is a bug, which closes one connection and affects nothing else.
 */
import assert from "node:assert";
import { test } from "node:test";
import { createBufferPool } from "@samsa/env";
import { type MetadataResponse, metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { anonymousPrincipal } from "../authorization/authorizer.ts";
import type { ClientConnection } from "./client-connection.ts";
import { type PipelinedRequest, RequestResponseExchange } from "./handler.ts";

const connection: ClientConnection = {
  id: 1,
  listenerName: "PLAINTEXT",
  role: "broker",
  remoteAddress: "client",
  client: { name: "unknown", version: "unknown" },
  principal: anonymousPrincipal,
  allows: () => true,
};

function slotNoting(events: string[]): PipelinedRequest {
  return {
    header: { apiKey: 3, apiVersion: 1, correlationId: 7, clientId: null, bodyStart: 8 },
    frame: createBufferPool({ bytesMax: 0 }).take(8),
    connection,
    abandoned: false,
    onAbandoned: undefined,
    finish: () => void events.push("finished"),
    close: () => void events.push("closed"),
    fail: () => void events.push("failed"),
    releaseFrame() {},
  };
}

test("a response that cannot be encoded fails its request, and the handler's completion callback still runs", () => {
  const events: string[] = [];
  const exchange = new RequestResponseExchange<object, MetadataResponse>(slotNoting(events), {}, metadataResponse);
  exchange.respond({ brokers: [{ nodeId: 2 ** 40, host: "h", port: 1 }] }, () => void events.push("sent"));
  assert.deepStrictEqual(events, ["failed", "sent"]);
});
