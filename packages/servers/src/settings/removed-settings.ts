/** Settings that Samsa no longer has. An unknown key only causes a warning, but ignoring these would change results. */
import { StartError } from "@samsa/commands/calling";
import type { Properties } from "./setting-values.ts";

const removedKeys: readonly string[] = ["samsa.compatibility", "samsa.health.compatibility"];

/** Throws `StartError` with the name of the first removed setting that has a value. */
export function refuseRemovedSettings(properties: Properties): void {
  const key = removedKeys.find((each) => (properties.get(each) ?? "").trim() !== "");
  if (key !== undefined)
    throw new StartError(
      `${key} was removed in 0.13. Follow "Upgrading from 0.12" in CHANGELOG.md, and remove the setting.`,
    );
}
