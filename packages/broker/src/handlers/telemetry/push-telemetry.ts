/** PushTelemetry (key 72): a client pushes its metrics (KIP-714). Version 0. */
import { pushTelemetryRequest } from "@samsa/protocol/messages/push-telemetry-request";
import { pushTelemetryResponse } from "@samsa/protocol/messages/push-telemetry-response";
import { telemetryClientProperties } from "../../telemetry/client-properties.ts";
import { defineHandler } from "../handler.ts";

export const pushTelemetryHandler = defineHandler({
  name: "PUSH_TELEMETRY",
  request: pushTelemetryRequest,
  response: pushTelemetryResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: "nothing",
  handle(exchange, { clientMetrics }) {
    exchange.respond({ errorCode: clientMetrics.push(exchange.request, telemetryClientProperties(exchange)) });
  },
});
