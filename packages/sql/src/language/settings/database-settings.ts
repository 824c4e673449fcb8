/** The settings of a database that change the results of its queries. A query has those of the tables that it reads. */

/**
 * By PostgreSQL's names in lower case. Besides there are `collation`, the rules of upper and lower case in `text_case`
 * and `lexeme_case`, and `english_stems`, which is 18 from that version on. Where the databases of a query differ,
 * a value lists theirs. Nothing has such a name, so whatever depends on the setting is refused.
 */
export type DatabaseSettings = Readonly<Record<string, string>>;

const separator = " or ";

export const valuesOfSetting = (value: string): string[] => value.split(separator);

/** Returns `known` itself if `added` changes nothing. */
export function mergeSettings(
  known: DatabaseSettings | undefined,
  added: DatabaseSettings | undefined,
): DatabaseSettings | undefined {
  if (known === undefined || added === undefined) return known ?? added;
  const changed = Object.entries(added).flatMap(([name, value]) => {
    const all = [...new Set([known[name] ?? [], value].flat().flatMap(valuesOfSetting))].join(separator);
    return all === known[name] ? [] : [[name, all] as const];
  });
  return changed.length === 0 ? known : { ...known, ...Object.fromEntries(changed) };
}

/** What a query has without a database. */
const usualSettings: DatabaseSettings = { collation: "C", timezone: "UTC", default_text_search_config: "english" };

export const areUsualSettings = (settings: DatabaseSettings): boolean =>
  Object.entries(settings).every(([name, value]) => usualSettings[name] === value);

export const searchConfigurationOf = (database: DatabaseSettings | undefined): string =>
  database?.default_text_search_config ?? "english";

/** Those on which the terms of a search index depend. Undefined if there are none. */
export function termSettingsOf(database: DatabaseSettings | undefined): DatabaseSettings | undefined {
  const own = ["text_case", "lexeme_case", "english_stems"].flatMap((name) =>
    database?.[name] ? [[name, database[name]]] : [],
  );
  return own.length === 0 ? undefined : Object.fromEntries(own);
}
