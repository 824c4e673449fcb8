/** Finds the time zones of java.time patterns by id, abbreviation or full name, and their offsets from UTC. */
import { Instant, LocalDateTime, ZoneId, ZoneOffset } from "@js-joda/core";
import "@js-joda/timezone";
import { reportValueLoss } from "../value-losses.ts";

/** Abbreviation, full name, and the zone that they mean. If several zones share an abbreviation, the first one wins. */
const knownNames = `
UTC Coordinated Universal Time = UTC
GMT Greenwich Mean Time = GMT
BST British Summer Time = Europe/London
WET Western European Standard Time = Europe/Lisbon
WEST Western European Summer Time = Europe/Lisbon
CET Central European Standard Time = Europe/Paris
CEST Central European Summer Time = Europe/Paris
EET Eastern European Standard Time = Europe/Athens
EEST Eastern European Summer Time = Europe/Athens
MSK Moscow Standard Time = Europe/Moscow
PST Pacific Standard Time = America/Los_Angeles
PDT Pacific Daylight Time = America/Los_Angeles
MST Mountain Standard Time = America/Denver
MDT Mountain Daylight Time = America/Denver
CST Central Standard Time = America/Chicago
CDT Central Daylight Time = America/Chicago
EST Eastern Standard Time = America/New_York
EDT Eastern Daylight Time = America/New_York
AKST Alaska Standard Time = America/Anchorage
AKDT Alaska Daylight Time = America/Anchorage
HST Hawaii-Aleutian Standard Time = Pacific/Honolulu
AST Atlantic Standard Time = America/Halifax
ADT Atlantic Daylight Time = America/Halifax
NST Newfoundland Standard Time = America/St_Johns
NDT Newfoundland Daylight Time = America/St_Johns
BRT Brasilia Standard Time = America/Sao_Paulo
ART Argentina Standard Time = America/Argentina/Buenos_Aires
IST India Standard Time = Asia/Kolkata
IST Irish Standard Time = Europe/Dublin
IST Israel Standard Time = Asia/Jerusalem
IDT Israel Daylight Time = Asia/Jerusalem
GST Gulf Standard Time = Asia/Dubai
PKT Pakistan Standard Time = Asia/Karachi
ICT Indochina Time = Asia/Bangkok
WIB Western Indonesia Time = Asia/Jakarta
SGT Singapore Standard Time = Asia/Singapore
HKT Hong Kong Standard Time = Asia/Hong_Kong
CST China Standard Time = Asia/Shanghai
JST Japan Standard Time = Asia/Tokyo
KST Korean Standard Time = Asia/Seoul
AWST Australian Western Standard Time = Australia/Perth
ACST Australian Central Standard Time = Australia/Adelaide
ACDT Australian Central Daylight Time = Australia/Adelaide
AEST Australian Eastern Standard Time = Australia/Sydney
AEDT Australian Eastern Daylight Time = Australia/Sydney
NZST New Zealand Standard Time = Pacific/Auckland
NZDT New Zealand Daylight Time = Pacific/Auckland
WAT West Africa Time = Africa/Lagos
CAT Central Africa Time = Africa/Maputo
EAT East Africa Time = Africa/Nairobi
SAST South Africa Standard Time = Africa/Johannesburg`;

const rows = Array.from(knownNames.matchAll(/^(\S+) (.+) = (.+)$/gm), ([, short = "", long = "", zone = ""]) => {
  return { short, long, zone };
});
const shortNames = new Map(rows.map(({ short, long }) => [long, short]));
/** By abbreviation and full name, in upper case. The first of several wins. */
export const timeZonesByName: ReadonlyMap<string, string> = new Map(
  rows.toReversed().flatMap(({ short, long, zone }) => [short, long].map((name) => [name.toUpperCase(), zone])),
);

/** Several zones have these abbreviations, and Java's choice depends on its version and locale. */
const ambiguousNames = new Set(["ACST", "BST", "GST", "IDT", "IST"]);

/**
 * Returns the id of the zone with this abbreviation or full name, if it is known. An ambiguous abbreviation means the
 * preferred zone if that has it, and is reported otherwise.
 */
export function findTimeZoneIdByName(name: string, preferred?: string): string | undefined {
  const upperCase = name.toUpperCase();
  const id = timeZonesByName.get(upperCase);
  if (!ambiguousNames.has(upperCase)) return id;
  const zone = parseTimeZone(preferred ?? "UTC");
  const names = [januaryMs, julyMs].map((ms) => timeZoneDisplayName(zone.id(), utcOffsetSecondsAt(zone, ms), false));
  if (names.includes(upperCase)) return zone.id();
  reportValueLoss(`The time zone ${upperCase} is ambiguous, and is read as ${id}. Pass a zone id as the argument.`);
  return id;
}

/** Returns the offset of a local time if the zone has this name then. Phoenix has MST in summer, when Denver has not. */
export function findOffsetWithZoneName(id: string, localMs: number, name: string): number | undefined {
  try {
    const zone = ZoneId.of(id);
    // The names of former offsets are unknown.
    const named = [januaryMs, julyMs].map((ms) => utcOffsetSecondsAt(zone, ms));
    // A clock change repeats an hour with a second offset.
    const valid = named.filter((offset) => utcOffsetSecondsAt(zone, localMs - offset * 1000) === offset);
    return [utcOffsetOfLocalTime(zone, localMs), ...valid].find(
      (offset) => named.includes(offset) && hasZoneName(id, offset, name),
    );
  } catch {
    return undefined;
  }
}

/** Returns the full names of the zone that `timeZonesByName` lacks, in upper case. */
export function unlistedZoneNames(id: string): string[] {
  try {
    const zone = ZoneId.of(id);
    return [januaryMs, julyMs]
      .map((ms) => timeZoneDisplayName(id, utcOffsetSecondsAt(zone, ms), true).toUpperCase())
      .filter((name) => name.endsWith(" TIME") && !timeZonesByName.has(name));
  } catch {
    return [];
  }
}

/** `name` is an abbreviation or a full name, in upper case. */
export function hasZoneName(id: string, offsetSeconds: number, name: string): boolean {
  return [false, true].some((isFull) => timeZoneDisplayName(id, offsetSeconds, isFull).toUpperCase() === name);
}

/** Accepts `Europe/London`, `+02:00`, `UTC+2`, and the abbreviations above. */
export function parseTimeZone(name: string): ZoneId {
  try {
    return ZoneId.of(name);
  } catch {
    const known = findTimeZoneIdByName(name);
    if (known !== undefined) return ZoneId.of(known);
    throw new Error(`Unknown time zone '${name}'. Use for example Europe/London or +02:00.`);
  }
}

/** The start of 2499, the last year with clock changes in the zone data; and 400 years, after which the calendar repeats. */
const [zoneDataEndMs, calendarCycleMs] = [16_693_689_600_000, 146_097 * 86_400_000];

function withinZoneData(ms: number): number {
  return ms < zoneDataEndMs ? ms : zoneDataEndMs - calendarCycleMs + ((ms - zoneDataEndMs) % calendarCycleMs);
}

/** The offset from UTC at that time, in seconds. */
export function utcOffsetSecondsAt(zone: ZoneId, ms: number): number {
  return zone
    .rules()
    .offset(Instant.ofEpochMilli(withinZoneData(ms)))
    .totalSeconds();
}

/**
 * The offset for a local time. A time in the gap of a clock change gets the offset before the change, and an ambiguous
 * time the earlier one.
 */
export function utcOffsetOfLocalTime(zone: ZoneId, localMs: number): number {
  if (zone instanceof ZoneOffset) return zone.totalSeconds();
  const local = LocalDateTime.ofEpochSecond(Math.floor(withinZoneData(localMs) / 1000), 0, ZoneOffset.UTC);
  return zone.rules().offset(local).totalSeconds();
}

/** One of them is in summer time. */
export const januaryMs = 1_704_067_200_000;
export const julyMs = 1_719_792_000_000;

const fullNames = new Map<string, string>();

/**
 * The name of the zone at that offset: PDT, or Pacific Daylight Time. Falls back to the full name if no abbreviation is
 * known.
 */
export function timeZoneDisplayName(id: string, offsetSeconds: number, isFull: boolean): string {
  if (/^(?:UTC?|GMT)?[+-]|^(?:Z|UT)$/.test(id)) return id;
  const key = `${id} ${offsetSeconds}`;
  const name = fullNames.getOrInsertComputed(key, () => fullName(id, offsetSeconds));
  return isFull ? name : (shortNames.get(name) ?? name);
}

function fullName(id: string, offsetSeconds: number): string {
  const isWinter = utcOffsetSecondsAt(parseTimeZone(id), januaryMs) === offsetSeconds;
  // Intl treats GMT as UTC.
  const writer = new Intl.DateTimeFormat("en-US", {
    timeZone: id === "GMT" ? "Africa/Abidjan" : id,
    timeZoneName: "long",
  });
  const parts = writer.formatToParts(isWinter ? januaryMs : julyMs);
  const name = parts.find(({ type }) => type === "timeZoneName")?.value ?? id;
  // A zone without a name has its offset in that month instead, which may be another one.
  return /^GMT[+-]/.test(name) ? ZoneId.ofOffset("GMT", ZoneOffset.ofTotalSeconds(offsetSeconds)).id() : name;
}
