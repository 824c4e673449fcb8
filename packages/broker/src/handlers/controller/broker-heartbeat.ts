/**
 * BrokerHeartbeat (key 63): a broker reports that it is alive and how much of the metadata it has read, and learns
 * whether it is fenced and may shut down (KIP-631). Versions 0 to 2.
 *
 * 1: failed directories (KIP-858); 2: cordoned directories (KIP-1066). Unlike in Kafka, the controller is notified when
 * the connection closes.
 */

import { controllerApis } from "@samsa/metadata";
import { clusterResource } from "../../authorization/authorizer.ts";
import type { ClientConnection } from "../client-connection.ts";
import { defineHandler, type RequestHandler } from "../handler.ts";

const { request, response, operation } = controllerApis.brokerHeartbeat;
const watchedConnections = new WeakSet<ClientConnection>();

export const brokerHeartbeatHandler: RequestHandler = defineHandler({
  name: "BROKER_HEARTBEAT",
  request,
  response,
  versions: { lowest: 0, highest: 2 },
  authorize: () => [{ operation: "CLUSTER_ACTION", resource: clusterResource }],
  refuse: (exchange, { errorCode: code, errorMessage: message }) =>
    operation.refuse(exchange.request, { code, message }),
  async handle(exchange, { controller, heartbeatConnectionClosed }) {
    const { connection } = exchange;
    const { brokerId } = exchange.request;
    if (!watchedConnections.has(connection)) connection.whenOver?.(() => heartbeatConnectionClosed?.(brokerId));
    watchedConnections.add(connection);
    exchange.respond(await controller.brokerHeartbeat(exchange.request, exchange.context));
  },
});
