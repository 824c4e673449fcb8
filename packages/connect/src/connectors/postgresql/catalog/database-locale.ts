/** The settings and collations of a database that change the results of its queries. */
import type { DatabaseLocale } from "../../../connector/rows/comparable.ts";
import { applicationSettingsQuery } from "../connections/application-settings.ts";
import type { Queries } from "../connections/statements.ts";

/** Each with the values that need no mention. */
const usualValues: Readonly<Record<string, RegExp>> = {
  array_nulls: /^on$/,
  bytea_output: /^hex$/,
  datestyle: /^ISO, MDY$/,
  extra_float_digits: /^[123]$/,
  intervalstyle: /^postgres$/,
  lc_monetary: /^(?:C|POSIX)\b/,
  lc_numeric: /^(?:C|POSIX|en_US)\b/,
  lc_time: /^(?:C|POSIX|en_US)\b/,
  quote_all_identifiers: /^off$/,
  standard_conforming_strings: /^on$/,
  timezone_abbreviations: /^Default$/,
  transform_null_equals: /^off$/,
};

const settingNames = ["timezone", "default_text_search_config", ...Object.keys(usualValues)];

/** Takes a row of `pg_database` or `pg_collation` as JSON, since their columns differ among versions. */
const nameOfCollation = (prefix: "dat" | "coll"): string =>
  `CASE j->>'${prefix}${prefix === "dat" ? "loc" : ""}provider' WHEN 'b' THEN 'C'
      WHEN 'i' THEN coalesce(j->>'${prefix}locale', j->>'${prefix}iculocale', j->>'${prefix}collate') || '-x-icu'
      ELSE j->>'${prefix}collate' END
    || CASE WHEN j->>'${prefix}icurules' IS NULL THEN '' ELSE ' with rules' END
    || CASE WHEN j->>'collisdeterministic' = 'false' THEN ' nondeterministic' ELSE '' END`;

// Our sessions SET some settings, which leaves `reset_val`. With musl, every locale has the order of code points.
const localeQuery = `SELECT (SELECT json_object_agg(lower(name), reset_val) FROM pg_catalog.pg_settings
      WHERE lower(name) = ANY('{${settingNames}}')) AS settings,
    CASE WHEN 'a' < 'B' THEN ${nameOfCollation("dat")} END AS collation, 'a c' < 'ab' AS "sortsSpaces",
    pg_catalog.to_tsvector('pg_catalog.english', 'added')::text LIKE '%add%' AS "keepsDoubles",
    current_setting('server_encoding') AS encoding
  FROM (SELECT to_jsonb(db) AS j FROM pg_catalog.pg_database db WHERE datname = current_database()) AS own`;

/** The rules depend on the version, the provider and LC_CTYPE, so the database shows them by an example. */
const caseQuery = `SELECT lower('ΑΣ') AS lower, (pg_catalog.ts_lexize('pg_catalog.simple', 'ΑΣ'))[1] AS lexeme`;
const caseRulesOf = (lowered: string): string => (lowered === "ας" ? "full" : lowered === "ασ" ? "simple" : "ascii");

interface LocaleRow {
  readonly settings: Readonly<Record<string, string>>;
  readonly collation: string | null;
  readonly sortsSpaces: boolean;
  readonly keepsDoubles: boolean;
  readonly encoding: string;
}

export async function readDatabaseLocale(database: Queries): Promise<DatabaseLocale> {
  const { settings, collation, sortsSpaces, keepsDoubles, encoding } = (
    await database.query<LocaleRow>(localeQuery)
  )[0] as LocaleRow;
  const [cases] = encoding === "UTF8" ? await database.query<{ lower: string; lexeme: string }>(caseQuery) : [];
  const ofApplication = await database.query<{ name: string; value: string }>(applicationSettingsQuery(settingNames));
  const effective = { ...settings, ...Object.fromEntries(ofApplication.map(({ name, value }) => [name, value])) };
  const { timezone = "UTC", default_text_search_config: configuration = "", ...others } = effective;
  const unusual = Object.entries(others).filter(([name, value]) => !usualValues[name]?.test(value));
  return {
    time_zone: timezone,
    // Unlike most locales of glibc, those of other C libraries sort spaces and punctuation as ICU does.
    collation:
      collation && sortsSpaces ? collation.replace(/^([a-z]{2,3})_([A-Z]{2})(?:\..*)?$/, "$1-$2-x-icu") : collation,
    settings: {
      default_text_search_config: configuration.replace(/^pg_catalog\./, ""),
      ...(keepsDoubles && { english_stems: "18" }),
      ...(cases && { text_case: caseRulesOf(cases.lower), lexeme_case: caseRulesOf(cases.lexeme) }),
      ...Object.fromEntries(unusual.toSorted()),
    },
  };
}

/** Leaves out the columns that have the database's collation. */
export async function listCollations(database: Queries, tableId: number): Promise<Record<string, string>> {
  const columns = await database.query<{ name: string; collation: string }>(
    `SELECT attname AS name, ${nameOfCollation("coll")} AS collation
       FROM pg_attribute a JOIN pg_collation c ON c.oid = attcollation, to_jsonb(c) j
      WHERE attrelid = $1::text::oid AND attnum > 0 AND NOT attisdropped AND collprovider <> 'd' ORDER BY attnum`,
    [String(tableId)],
  );
  return Object.fromEntries(columns.map(({ name, collation }) => [name, collation]));
}
