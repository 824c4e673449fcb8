/**
 * Reads the setting TimeZone of a session or of a stored statement. As in PostgreSQL, the sign of an offset depends on
 * its form: the number `2` is east of Greenwich, but POSIX's `+02:00` is west. So `2` is normalized to `<+02>-02`.
 */
import { padded } from "../../common/values/microseconds.ts";
import { sessionDialectOf } from "./settings.ts";

/** Converts a number of hours or an interval to POSIX's form, as SHOW has it. Returns any other zone as it is. */
export function normalizeTimeZone(value: string): string {
  const [, sign, hours, minutes = 0] =
    /^([+-]?)(\d\d?(?:\.\d+)?)$/.exec(value) ??
    /^interval '([+-]?)(\d\d?)(?::(\d\d)(?::00)?| hours?)?'$/i.exec(value) ??
    [];
  if (hours === undefined) return value;
  const total = Math.round(Number(hours) * 60 + Number(minutes));
  const offset = padded(Math.floor(total / 60)) + (total % 60 === 0 ? "" : `:${padded(total % 60)}`);
  return sign === "-" && total > 0 ? `<-${offset}>+${offset}` : `<+${offset}>-${offset}`;
}

/** The zone of a session, normalized so that `storedTimeZoneOf` reads it as the same zone. Undefined for UTC. */
export function timeZoneOf(properties: ReadonlyMap<string, string>): string | undefined {
  const given = properties.get("timezone");
  return given === undefined || given === "UTC" ? undefined : unlessUtc(normalizeTimeZone(given), properties);
}

/** The zone of a stored statement. A zone that was stored as a plain number is west of Greenwich. */
export function storedTimeZoneOf(properties: ReadonlyMap<string, string>): string | undefined {
  return unlessUtc(properties.get("timezone") ?? "", properties);
}

/** The properties of a session, as a statement stores them. */
export function withStoredTimeZone(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const zone = timeZoneOf(properties);
  return zone === undefined ? properties : new Map(properties).set("timezone", zone);
}

export const isUtc = (zone: string): boolean => /^(?:etc\/)?(?:utc|uct|gmt|z|zulu|universal)?[+-]?[0:]*$/i.test(zone);

function unlessUtc(given: string, properties: ReadonlyMap<string, string>): string | undefined {
  const zone = given.replace(/^<[^>]*>/, "UTC");
  return isUtc(zone) || !sessionDialectOf(properties).hasExactTypes ? undefined : zone;
}
