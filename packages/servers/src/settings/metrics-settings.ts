/** The separate port for metrics and health checks, which are also available on the console's port. */
import { type Properties, portOf, textOf } from "./setting-values.ts";

export const metricsKeys = {
  port: "samsa.metrics.port",
  host: "samsa.metrics.host",
  token: "samsa.metrics.token",
} as const;

export interface MetricsSettings {
  /** -1: disabled. */
  readonly port: number;
  readonly host: string;
  /** The bearer token for reading the metrics; undefined if none is set. */
  readonly token: string | undefined;
}

/** Throws `StartError` if the port is invalid. */
export function metricsSettingsOf(properties: Properties): MetricsSettings {
  return {
    port: portOf(properties, metricsKeys.port, -1),
    host: properties.get(metricsKeys.host)?.trim() ?? "127.0.0.1",
    token: textOf(properties, metricsKeys.token),
  };
}
