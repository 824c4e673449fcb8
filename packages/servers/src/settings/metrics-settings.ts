/** The separate port for metrics and health checks, which are also available on the console's port. */
import { type Properties, readPortSetting, readStringSetting, type SettingDefinition } from "./setting-values.ts";

export const metricsSettingKeys = {
  port: "samsa.metrics.port",
  host: "samsa.metrics.host",
  token: "samsa.metrics.token",
} as const;

export const metricsKeyDefinitions: readonly SettingDefinition[] = [
  {
    key: metricsSettingKeys.port,
    defaultValue: -1,
    description: "A separate port for `/metrics`, `/healthz` and `/readyz`. With -1 they are on the console's port.",
  },
  { key: metricsSettingKeys.host, defaultValue: "127.0.0.1", description: "The address of that port." },
  {
    key: metricsSettingKeys.token,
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
    port: readPortSetting(properties, metricsSettingKeys.port, -1),
    host: properties.get(metricsSettingKeys.host)?.trim() ?? "127.0.0.1",
    token: readStringSetting(properties, metricsSettingKeys.token),
  };
}
