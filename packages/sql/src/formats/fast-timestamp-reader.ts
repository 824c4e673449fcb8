/** Reads ISO 8601 from bytes. The usual form, such as `2026-02-28T08:06:05.120Z`, needs no string and no pattern. */
import { epochDayOf, parseIsoTimestamp } from "@samsa/values";

const [space, dash, point, zero, colon, letterT, letterZ] = Buffer.from(" -.0:TZ");
const secondsLength = "2026-02-28T08:06:05".length;
/** The milliseconds of each decimal place. Further digits are cut. */
const placeMs = [100, 10, 1, 0, 0, 0, 0, 0, 0];
/** Makes any number that it is a digit of negative. */
const noDigit = -100_000;

/** Returns milliseconds since 1970; undefined if the text is invalid. */
export function readIsoTimestamp(bytes: Buffer, start: number, end: number): number | undefined {
  const ms = readUsualForm(bytes, start, end) ?? parseIsoTimestamp(bytes.toString("latin1", start, end), 3);
  return typeof ms === "number" ? ms : undefined;
}

function readUsualForm(bytes: Buffer, at: number, end: number): number | undefined {
  if (end - at < secondsLength || bytes[at + 4] !== dash || bytes[at + 7] !== dash) return undefined;
  if (bytes[at + 10] !== letterT && bytes[at + 10] !== space) return undefined;
  const year = 100 * twoDigits(bytes, at) + twoDigits(bytes, at + 2);
  const days = epochDayOf(year, twoDigits(bytes, at + 5), twoDigits(bytes, at + 8));
  const second = secondOfDay(bytes, at + 11);
  const ms = fractionMs(bytes, at + secondsLength, bytes[end - 1] === letterZ ? end - 1 : end);
  return days === undefined || year < 0 || second < 0 || ms < 0 ? undefined : (days * 86_400 + second) * 1000 + ms;
}

/** Negative if the text is invalid, like the results below. */
function secondOfDay(bytes: Buffer, at: number): number {
  const hours = twoDigits(bytes, at);
  const minutes = twoDigits(bytes, at + 3);
  const seconds = twoDigits(bytes, at + 6);
  if (bytes[at + 2] !== colon || bytes[at + 5] !== colon || hours > 23 || minutes > 59 || seconds > 59) return noDigit;
  return hours * 3600 + minutes * 60 + seconds;
}

function fractionMs(bytes: Buffer, at: number, end: number): number {
  if (at === end) return 0;
  const places = end - at - 1;
  if (bytes[at] !== point || places < 1 || places > placeMs.length) return noDigit;
  let ms = 0;
  for (let place = 0; place < places; place++) {
    const digit = digitAt(bytes, at + 1 + place);
    if (digit < 0) return noDigit;
    ms += digit * (placeMs[place] as number);
  }
  return ms;
}

function twoDigits(bytes: Buffer, at: number): number {
  return 10 * digitAt(bytes, at) + digitAt(bytes, at + 1);
}

function digitAt(bytes: Buffer, at: number): number {
  const digit = (bytes[at] as number) - (zero as number);
  return digit >= 0 && digit <= 9 ? digit : noDigit;
}
