/** Parses amounts as users write them: `14d`, `3 days`, `1 h 30 min`, `1 GB`. */
const timeUnits: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  sec: 1000,
  second: 1000,
  m: 60_000,
  min: 60_000,
  minute: 60_000,
  h: 3_600_000,
  hour: 3_600_000,
  d: 86_400_000,
  day: 86_400_000,
  w: 604_800_000,
  week: 604_800_000,
};

/** A kilobyte has 1,024 bytes, as in `bytesInWords`. */
const sizeUnits: Readonly<Record<string, number>> = Object.fromEntries([
  ["b", 1],
  ["byte", 1],
  ...["k", "m", "g", "t"].flatMap((letter, index) =>
    [letter, `${letter}b`, `${letter}ib`].map((unit) => [unit, 1024 ** (index + 1)] as const),
  ),
]);

const amount = /(\d+(?:\.\d+)?)\s*([a-z]+)/g;

/** Returns milliseconds; undefined if the text is no duration with a unit. */
export function parseDurationMs(text: string): number | undefined {
  return sumOf(text, timeUnits);
}

/** Returns bytes; undefined if the text is no size with a unit. */
export function parseSizeInBytes(text: string): number | undefined {
  return sumOf(text, sizeUnits);
}

function sumOf(text: string, units: Readonly<Record<string, number>>): number | undefined {
  const lower = text.trim().toLowerCase();
  if (
    lower === "" ||
    lower
      .replace(amount, "")
      .replace(/\band\b/g, "")
      .trim() !== ""
  )
    return undefined;
  let sum = 0;
  for (const [, count, name = ""] of lower.matchAll(amount)) {
    const unit = [name, name.replace(/s$/, "")].find((each) => Object.hasOwn(units, each));
    if (unit === undefined) return undefined;
    sum += Number(count) * (units[unit] ?? 0);
  }
  return Math.round(sum);
}

const hours = { hours: 3_600_000, minutes: 60_000, seconds: 1000, ms: 1 } as const;

/**
 * Returns the value of a setting as Kafka expects it: 1209600000 for `retention.ms` and `14d`. Any other text is
 * returned as it is, since only the brokers know all settings.
 */
export function parseSettingValue(name: string, text: string): string {
  const unit = /[.]([a-z]+)$/.exec(name)?.[1] ?? "";
  const isSize = ["bytes", "size", "rate"].includes(unit) || name.endsWith("bytes.per.second");
  const isTime = Object.hasOwn(hours, unit);
  if (/^(no limit|unlimited|forever)$/i.test(text.trim()) && (isSize || isTime)) return "-1";
  const found = isSize ? parseSizeInBytes(text) : isTime ? parseDurationMs(text) : undefined;
  if (found === undefined) return text;
  const value = isTime ? found / hours[unit as keyof typeof hours] : found;
  // Rounding would set something else than what was typed.
  return Number.isInteger(value) ? String(value) : text;
}
