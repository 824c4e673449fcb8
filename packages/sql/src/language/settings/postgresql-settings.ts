/** The settings of PostgreSQL that drivers and migrations send. A value that would change results is refused. */
import { isCustomSetting } from "./settings.ts";
import { normalizeTimeZone } from "./time-zone.ts";

export interface PostgresqlSetting {
  /** As SHOW spells it. A session's properties have it in lower case. */
  readonly name: string;
  readonly default: string;
  /** For error messages. Undefined if the setting cannot be changed. */
  readonly allowed?: string;
  /** Returns the value as SHOW has it; undefined if it is refused. */
  readonly normalize?: (value: string) => string | undefined;
}

type Rule = Omit<PostgresqlSetting, "name">;

const unitsMs: Readonly<Record<string, number>> = { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1000, ms: 1 };
const durationMsMax = 2 ** 31 - 1;
const [on, off] = [/^(?:on|true|yes|1)$/i, /^(?:off|false|no|0)$/i];

function parseDurationMs(value: string): number {
  const [, count, unit = "ms"] = /^(\d+(?:\.\d+)?) *([a-z]+)?$/.exec(value) ?? [];
  return Math.round(Number(count) * Number(unitsMs[unit]));
}

const duration: Rule = {
  default: "0",
  allowed: "a duration such as 500 or '5s'",
  normalize(value) {
    const ms = parseDurationMs(value);
    const unit = Object.entries(unitsMs).find(([, each]) => ms % each === 0 && ms <= durationMsMax);
    return ms === 0 ? "0" : unit && `${ms / unit[1]}${unit[0]}`;
  },
};

const matching = (initial: string, allowed: string, pattern: RegExp): Rule => ({
  default: initial,
  allowed,
  normalize: (value) => (pattern.test(value) ? value : undefined),
});
const anyText = (initial: string): Rule => matching(initial, "at most 1,000 characters", /^.{0,1000}$/s);
const only = (value: string, spellings: RegExp): Rule => ({
  default: value,
  allowed: `only ${value}`,
  normalize: (given) => (spellings.test(given) ? value : undefined),
});
const flag = (initial: string): Rule => ({
  default: initial,
  allowed: "on or off",
  normalize: (value) => (on.test(value) ? "on" : off.test(value) ? "off" : undefined),
});
const isolation = only("read committed", /^read (?:un)?committed$/i);

export const postgresqlSettings: ReadonlyMap<string, PostgresqlSetting> = new Map(
  Object.entries<Rule>({
    application_name: anyText(""),
    bytea_output: only("hex", /^hex$/i),
    check_function_bodies: flag("on"),
    // With SQL_ASCII, PostgreSQL converts nothing either.
    client_encoding: only("UTF8", /^'?(?:utf[-_]?8|unicode|sql_ascii)'?$/i),
    client_min_messages: matching(
      "notice",
      "a level such as warning",
      /^(?:debug[1-5]?|log|info|notice|warning|error)$/i,
    ),
    DateStyle: only("ISO, MDY", /^(?:iso|mdy|us)(?: *, *(?:iso|mdy|us))?$/i),
    default_table_access_method: only("heap", /^heap$/i),
    default_tablespace: anyText(""),
    default_text_search_config: only("pg_catalog.english", /^(?:pg_catalog\.)?english$/i),
    default_toast_compression: anyText("pglz"),
    default_with_oids: only("off", /^(?:off|false)$/i),
    default_transaction_isolation: isolation,
    default_transaction_read_only: flag("off"),
    extra_float_digits: matching("1", "1, 2 or 3", /^[123]$/),
    idle_in_transaction_session_timeout: duration,
    in_hot_standby: { default: "off" },
    integer_datetimes: { default: "on" },
    IntervalStyle: only("postgres", /^postgres$/i),
    is_superuser: { default: "off" },
    jit: flag("off"),
    lock_timeout: duration,
    max_identifier_length: { default: "63" },
    max_index_keys: { default: "32" },
    row_security: flag("on"),
    "samsa.recheck_rows": flag("off"),
    "samsa.stable_now": only("on", on),
    // Tools that qualify all names leave only pg_catalog, or nothing.
    search_path: matching('"$user", public', "a list with public", /(?:^|,) *"?public"? *(?:,|$)|^(?:pg_catalog)?$/i),
    server_encoding: { default: "UTF8" },
    server_version: { default: "15.0" },
    server_version_num: { default: "150000" },
    standard_conforming_strings: only("on", on),
    statement_timeout: duration,
    TimeZone: {
      default: "UTC",
      allowed: "a name such as Europe/Oslo",
      normalize: (value) => (value.length > 1000 ? undefined : normalizeTimeZone(value)),
    },
    transaction_isolation: isolation,
    transaction_read_only: flag("off"),
    transaction_timeout: only("0", /^0$/),
    xmloption: only("content", /^content$/i),
  }).map(([name, rule]) => [name.toLowerCase(), { name, ...rule }]),
);

const customSetting = matching("", "at most 16,384 characters", /^.{0,16384}$/s);

/** Also an application's own, such as `app.tenant`. `name` is in lower case. */
export function findPostgresqlSetting(name: string): PostgresqlSetting | undefined {
  return postgresqlSettings.get(name) ?? (isCustomSetting(name) ? { name, ...customSetting } : undefined);
}

/** The value of the session, or else the default. `name` is in lower case. */
export function postgresqlSettingOf(properties: ReadonlyMap<string, string>, name: string): string | undefined {
  const setting = postgresqlSettings.get(name);
  // The properties of a request have not passed through SET.
  const given = properties.get(name) ?? properties.get(`default_${name}`);
  return given === undefined ? setting?.default : (setting?.normalize?.(given) ?? given);
}

/** Zero stands for no limit. */
export function durationSettingMs(properties: ReadonlyMap<string, string>, name: string): number {
  return parseDurationMs(properties.get(name) ?? "0");
}
