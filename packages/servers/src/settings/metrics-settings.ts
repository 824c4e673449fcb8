/** The separate port for metrics and health checks, which are also available on the console's port. */
import { type Properties, portOf, type SettingKey, textOf } from "./setting-values.ts";

export const metricsKeys = {
  port: "samsa.metrics.port",
  host: "samsa.metrics.host",
  token: "samsa.metrics.token",
} as const;

export const metricsKeyDefinitions: readonly SettingKey[] = [
  {
    key: metricsKeys.port,
    defaultValue: -1,
    description: "A separate port for `/metrics`, `/healthz` and `/readyz`. With -1 they are on the console's port.",
  },
  { key: metricsKeys.host, defaultValue: "127.0.0.1", description: "The address of that port." },
  {
    key: metricsKeys.token,
    description: "The bearer token for `/metrics`. It is required if the node's listeners require a login.",
  },
];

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
