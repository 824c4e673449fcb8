/** The deprecated names of Samsa's own configuration keys, which keep working. */
import { tablesLocationKey } from "@samsa/servers";

/** The current name of each deprecated key. */
export const renamedConfigKeys: ReadonlyMap<string, string> = new Map([["samsa.tables.place", tablesLocationKey]]);

/** Call it for each source of settings before they are merged, so that the later source wins under either name. */
export function replaceDeprecatedKeys(settings: Iterable<readonly [string, string]>): [string, string][] {
  return Array.from(settings, ([key, value]) => [renamedConfigKeys.get(key) ?? key, value]);
}
