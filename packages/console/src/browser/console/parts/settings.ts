/** Descriptions of settings: the source of a value, the value in words, and the command that changes it. */
import { formatBytes, formatDuration } from "../../look/format.ts";
import type { ApiInput, ApiResult } from "../api.ts";

type Setting = Pick<ApiResult<"describeSettings">[number], "name" | "value" | "source">;

const sources: Readonly<Record<Setting["source"], string>> = {
  DEFAULT_CONFIG: "the default",
  STATIC_BROKER_CONFIG: "the broker's configuration file",
  DYNAMIC_DEFAULT_BROKER_CONFIG: "set for all brokers",
  DYNAMIC_BROKER_CONFIG: "set for this broker",
  DYNAMIC_TOPIC_CONFIG: "set for this topic",
  DYNAMIC_GROUP_CONFIG: "set for this group",
  DYNAMIC_BROKER_LOGGER_CONFIG: "set for this logger",
  DYNAMIC_CLIENT_METRICS_CONFIG: "set for these metrics",
  UNKNOWN: "",
};

export const formatConfigSource = (source: Setting["source"]): string => sources[source];

/** Whether the value is set on this resource itself, and so can be reset. */
export function isConfigOverridden(
  { source }: Pick<Setting, "source">,
  { type, name }: ApiInput<"describeSettings">,
): boolean {
  if (type === "broker") return source === (name === "" ? "DYNAMIC_DEFAULT_BROKER_CONFIG" : "DYNAMIC_BROKER_CONFIG");
  return source === (type === "topic" ? "DYNAMIC_TOPIC_CONFIG" : "DYNAMIC_GROUP_CONFIG");
}

/** For example `7 days` for 604800000; "" if that adds nothing. */
export function formatConfigValue({ name, value }: Setting): string {
  if (value === null || !/^-?\d+$/.test(value)) return "";
  const amount = Number(value);
  if (amount > Number.MAX_SAFE_INTEGER || (amount === -1 && /\.(ms|bytes)$/.test(name))) return "no limit";
  if (name.endsWith(".ms") && amount >= 1000) return formatDuration(amount);
  return name.endsWith(".bytes") && amount >= 1024 ? formatBytes(amount) : "";
}

export function buildAlterConfigCommand({ type, name, setting, value }: ApiInput<"changeSetting">): string[] {
  const whose = type === "broker" && name === "" ? ["--broker-defaults"] : [`--${type}`, name];
  // Brackets keep the command from splitting a value at its commas.
  const text = value?.includes(",") ? `[${value}]` : value;
  const change = value === null ? ["--delete-config", setting] : ["--add-config", `${setting}=${text}`];
  return ["configs", "alter", ...whose, ...change];
}
