/** The properties of a client that metrics subscriptions can match. */
import type { RequestResponseExchange } from "../handlers/handler.ts";
import type { TelemetryClientProperties } from "./metric-subscriptions.ts";

export function telemetryClientProperties({
  clientId,
  connection,
}: Pick<RequestResponseExchange<unknown, unknown>, "clientId" | "connection">): TelemetryClientProperties {
  return new Map([
    ["client_id", clientId ?? ""],
    ["client_software_name", connection.client.name],
    ["client_software_version", connection.client.version],
    ["client_source_address", connection.remoteAddress],
    ["client_source_port", String(connection.remotePort ?? "")],
  ]);
}
