/** A misspelt exclusion would copy the secret that it is meant to keep out. */
import type { SettingError } from "../../../connector/index.ts";
import { tableNameMatcher } from "../table-names.ts";

export interface ExcludableNames {
  /** Such as `SCHEMA.TABLE`. */
  readonly form: string;
  readonly names: readonly string[];
  /** The columns that records have despite the list. */
  readonly keys?: readonly string[];
}

type Lists<Setting extends string> = Readonly<Record<Setting | "optional.exclusions", readonly string[]>>;

export const requiredExclusionsOf = <Setting extends string>(config: Lists<Setting>, setting: Setting): string[] =>
  config[setting].filter((entry) => !config["optional.exclusions"].includes(entry));

export const unmatchedExclusionError = (setting: string, entry: string, form: string): SettingError => ({
  setting,
  message: `${entry} matches nothing, so it would keep nothing out. Write it as ${form}. If that does not exist yet, also list the entry in optional.exclusions.`,
});

export function unmatchedExclusionErrors<Setting extends string>(
  config: Lists<NoInfer<Setting>>,
  setting: Setting,
  { form, names, keys = [] }: ExcludableNames,
): SettingError[] {
  return requiredExclusionsOf(config, setting).flatMap((entry) => {
    const matches = tableNameMatcher([entry], []);
    if (names.some(matches)) return [];
    const key = keys.find(matches);
    if (key === undefined) return unmatchedExclusionError(setting, entry, form);
    const message = `${entry} matches only columns of keys, such as ${key}, and records always have their key. Exclude the table instead.`;
    return { setting, message };
  });
}

/** Splits the columns of a database. Each name has its table. */
export function excludableColumnsOf(
  form: string,
  columns: readonly { readonly name: string; readonly isKey: boolean }[],
): ExcludableNames {
  const namesOf = (isKey: boolean): string[] => columns.flatMap((each) => (each.isKey === isKey ? each.name : []));
  return { form, names: namesOf(false), keys: namesOf(true) };
}
