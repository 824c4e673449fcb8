/** Converts the properties of a session to options of a streams application. */
import type { RunOptions } from "@samsa/streams";
import { settingValueOf } from "../../catalogue/settings.ts";

export function toStreamsRunOptions(
  properties: ReadonlyMap<string, string>,
): Pick<RunOptions, "guarantee" | "commitIntervalMs"> {
  const guarantee = settingValueOf(properties, "processing.guarantee");
  return {
    guarantee: guarantee === "at_least_once" ? "at-least-once" : "exactly-once",
    commitIntervalMs: Number(settingValueOf(properties, "commit.interval.ms")),
  };
}
