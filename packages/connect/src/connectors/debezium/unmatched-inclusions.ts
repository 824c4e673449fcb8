/** A source with a misspelt include list would run, and copy nothing. */
import type { EntryError } from "../../configuration/describe-settings.ts";
import { tableNameMatcher } from "./table-names.ts";

/** `form`: such as `SCHEMA.TABLE`. */
export function unmatchedInclusionErrors<Setting extends string>(
  config: Readonly<Record<NoInfer<Setting> | "optional.inclusions", readonly string[]>>,
  setting: Setting,
  { form, names }: { readonly form: string; readonly names: readonly string[] },
): EntryError[] {
  return config[setting]
    .filter((entry) => !config["optional.inclusions"].includes(entry) && !names.some(tableNameMatcher([entry], [])))
    .map((entry) => ({
      setting,
      entry,
      message: `${entry} matches nothing that the user can see, so it would copy nothing. Write it as ${form}. If that does not exist yet, also list the entry in optional.inclusions.`,
    }));
}
