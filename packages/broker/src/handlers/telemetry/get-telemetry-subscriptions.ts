/**
 * GetTelemetrySubscriptions (key 71): a client requests the list of metrics that it should push (KIP-714). Version 0.
 */
import { getTelemetrySubscriptionsRequest } from "@samsa/protocol/messages/get-telemetry-subscriptions-request";
import { getTelemetrySubscriptionsResponse } from "@samsa/protocol/messages/get-telemetry-subscriptions-response";
import { compression } from "@samsa/protocol/records";
import { telemetryClientProperties } from "../../telemetry/client-properties.ts";
import { defineHandler } from "../handler.ts";

/** Best compression first: clients use the first codec that they support. */
const { ZSTD, LZ4, GZIP, SNAPPY } = compression;

export const getTelemetrySubscriptionsHandler = defineHandler({
  name: "GET_TELEMETRY_SUBSCRIPTIONS",
  request: getTelemetrySubscriptionsRequest,
  response: getTelemetrySubscriptionsResponse,
  versions: { lowest: 0, highest: 0 },
  authorize: "nothing",
  handle(exchange, { clientMetrics, configuration }) {
    const requested = clientMetrics.subscribe(exchange.request.clientInstanceId, telemetryClientProperties(exchange));
    if (typeof requested === "number") {
      exchange.respond({ errorCode: requested });
      return;
    }
    const { id, subscription } = requested;
    exchange.respond({
      clientInstanceId: id,
      subscriptionId: subscription.id,
      acceptedCompressionTypes: [ZSTD, LZ4, GZIP, SNAPPY],
      pushIntervalMs: subscription.intervalMs,
      telemetryMaxBytes: configuration.current.number("telemetry.max.bytes"),
      // Prometheus needs cumulative values.
      deltaTemporality: false,
      requestedMetrics: [...subscription.metrics],
    });
  },
});
