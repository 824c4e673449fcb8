/**
 * The settings of the application's role, for a source that logs in with another role, as that of `samsa setup`.
 *
 * `ALTER ROLE … SET` applies only to a login of that very role. Without this, the application and its copy would have
 * different time zones, and development and production would give different results.
 */
import { readingRoleComment } from "@samsa/client/internals";
import { quoteLiteral } from "./statements.ts";

/**
 * Returns the `name` and the `value` of those settings that the application's role has, and applies them for the rest of
 * the transaction. It returns no rows unless the comment of the session's role names that role.
 *
 * PostgreSQL stores a value as it was typed, and `set_config` returns its usual form. The reset is for `DateStyle`, whose
 * value can be partial. A login keeps its time zone as typed, and the session may lack the schema of a text search, so
 * these two are only returned.
 */
export function applicationSettingsQuery(names: readonly string[]): string {
  return `SELECT name, CASE WHEN name IN ('timezone', 'default_text_search_config') THEN value
                            WHEN set_config(name, reset_val, true) IS NOT NULL THEN set_config(name, value, true) END AS value
    FROM (SELECT DISTINCT ON (1) lower(s.name) AS name, substr(entry, length(s.name) + 2) AS value, reset_val
            FROM pg_catalog.pg_roles own JOIN pg_catalog.pg_roles application
                 ON shobj_description(own.oid, 'pg_authid') = ${quoteLiteral(readingRoleComment)} || application.rolname
            JOIN pg_catalog.pg_db_role_setting ON setrole = application.oid CROSS JOIN unnest(setconfig) entry
            JOIN pg_catalog.pg_settings s ON lower(s.name) = lower(split_part(entry, '=', 1))
           WHERE own.rolname = session_user AND lower(s.name) IN (${names.map(quoteLiteral)})
             AND setdatabase IN (0, (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()))
           ORDER BY 1, setdatabase DESC) AS stored`;
}
