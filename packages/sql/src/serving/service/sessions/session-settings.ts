/**
 * SET, RESET and SHOW in the dialect `postgresql`. A session's settings are its `properties`. SET LOCAL also notes the
 * earlier value in the transaction's `locals`, from which COMMIT restores it.
 */

import { isDriverDialect } from "../../../common/dialects.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import { findZone } from "../../../language/postgresql/expressions/times.ts";
import {
  findPostgresqlSetting,
  postgresqlSettingOf,
  postgresqlSettings,
} from "../../../language/settings/postgresql-settings.ts";
import {
  isDialectSetting,
  settingNameError,
  settingValueError,
  settingValueOf,
} from "../../../language/settings/settings.ts";
import type { ShowSetting } from "../../../language/statements/postgresql/session-control.ts";
import { propertyNameOf, type SetProperty, type UnsetProperty } from "../../../language/statements/settings.ts";
import type { Session, StatementRunOptions } from "../engine.ts";
import { type Isolation, stateOfSession } from "./session-state.ts";

interface SettingChange {
  readonly session: Session;
  readonly isLocal?: boolean;
  readonly notify?: StatementRunOptions["onNotice"];
}

const settingsMax = 300;
/** How much of a refused value an error quotes. */
const shownLengthMax = 200;
const isolationSettings = ["transaction_isolation", "default_transaction_isolation"];

/** Undefined resets the setting. Throws if the name or the value is refused. */
export function changeSetting(
  name: string,
  given: string | undefined,
  { session, isLocal, notify }: SettingChange,
): void {
  // `checkedSetting` refuses this level, because the SET of a request would have no effect.
  const isRepeatable = isolationSettings.includes(name) && given?.trim().toLowerCase() === "repeatable read";
  const value =
    given === undefined ? session.defaults?.get(name) : isRepeatable ? "repeatable read" : checkedSetting(name, given);
  if (name === "transaction_isolation") changeIsolation(session, isRepeatable ? "repeatable read" : "read committed");
  if (session.properties.size >= settingsMax && value !== undefined && !session.properties.has(name))
    throw conditionError("program_limit_exceeded", `A session can have at most ${settingsMax} settings.`);
  const locals = stateOfSession(session).transaction?.locals;
  if (!isLocal && (!name.startsWith("transaction_") || name === "transaction_timeout")) locals?.delete(name);
  else if (locals === undefined) {
    notify?.("This SET has no effect outside a transaction.");
    return;
  } else if (!locals.has(name)) locals.set(name, session.properties.get(name));
  putProperty(session, name, value);
}

/** Refuses ALTER SYSTEM, which would only change the session. */
export function requireSessionScope({ scope }: SetProperty | UnsetProperty): void {
  if (scope === "system")
    throw conditionError("feature_not_supported", "ALTER SYSTEM is not supported. Use SET in each session.");
}

/** For SET and `set_config` of a driver, whose session keeps its dialect. */
export function changeDriverSetting(name: string, value: string | undefined, change: SettingChange): void {
  if (!isDialectSetting(name)) changeSetting(name, value, change);
  else if (value !== undefined && !isDriverDialect(value))
    throw conditionError("cant_change_runtime_param", "The session of a driver always has the dialect postgresql.");
}

function changeIsolation(session: Session, isolation: Isolation): void {
  const { transaction } = stateOfSession(session);
  if (transaction === undefined || transaction.isolation === isolation) return;
  if (transaction.hasStarted || transaction.savepoints.length > 1)
    throw conditionError("active_sql_transaction", "The isolation level must be set before any query or savepoint.");
  transaction.isolation = isolation;
}

export function putProperty({ properties }: Session, name: string, value: string | undefined): void {
  if (value === undefined) properties.delete(name);
  else properties.set(name, value);
}

/** Returns the value as SHOW has it. */
export function checkedSetting(name: string, value: string): string {
  const setting = findPostgresqlSetting(name);
  if (setting === undefined) {
    const reason = settingValueError(name, value);
    if (reason === undefined) return value;
    throw conditionError(settingNameError(name) === undefined ? "invalid_parameter_value" : "undefined_object", reason);
  }
  if (setting.normalize === undefined)
    throw conditionError("cant_change_runtime_param", `${setting.name} cannot be changed.`);
  const normalized = setting.normalize(postgresqlSettings.has(name) ? value.trim() : value);
  if (normalized === undefined)
    throw conditionError(
      "invalid_parameter_value",
      `${setting.name} supports ${setting.allowed}, not '${value.slice(0, shownLengthMax)}'.`,
    );
  if (name === "timezone") findZone(normalized);
  return normalized;
}

export function showSetting(
  statement: ShowSetting,
  { properties }: Session,
): { readonly name: string; readonly value: string } {
  const name = propertyNameOf(statement);
  const known = postgresqlSettings.get(name) ?? (properties.has(name) ? findPostgresqlSetting(name) : undefined);
  const reason = known === undefined ? settingNameError(name) : undefined;
  if (reason !== undefined) throw conditionError("undefined_object", reason);
  return {
    name: known?.name ?? name,
    value: postgresqlSettingOf(properties, name) ?? settingValueOf(properties, name) ?? "",
  };
}
