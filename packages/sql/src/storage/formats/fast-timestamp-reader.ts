/** Reads the usual forms of ISO 8601 from ASCII, without a string or a pattern. Any other text gives undefined. */
import { epochDayOf } from "@samsa/values";
import { withMicros } from "../../common/values/microseconds.ts";

const space = 0x20;
const dash = 0x2d;
const point = 0x2e;
const zero = 0x30;
const colon = 0x3a;
const letterT = 0x54;
const letterZ = 0x5a;
const dateLength = 10;
const secondsLength = 19;
/** The microseconds of each decimal place. Further digits are cut. */
const placeMicros = [100_000, 10_000, 1000, 100, 10, 1, 0, 0, 0];
/** Stands for a character that is no digit. Any number that is computed from it is negative. */
const noDigit = -100_000;

/**
 * Most times of a stream are in the same minute as the previous time. Two doubles hold that minute's 16 bytes of text.
 */
const lastMinute = { head: Number.NaN, tail: Number.NaN, ms: Number.NaN };

/** Returns the days since 1970 for `2026-02-28`, with or without a `Z`. */
export function readUsualDate(view: DataView, at: number, end: number): number | undefined {
  return withoutZone(view, end) - at === dateLength ? dayAt(view, at) : undefined;
}

/** Returns the milliseconds since 1970 for a text such as `2026-02-28T08:06:05.120Z`. */
export function readUsualTimestamp(view: DataView, at: number, end: number, hasMicros: boolean): number | undefined {
  if (end - at < secondsLength || view.getUint8(at + 16) !== colon) return undefined;
  const isKnown = view.getFloat64(at, true) === lastMinute.head && view.getFloat64(at + 8, true) === lastMinute.tail;
  if (!isKnown && !readMinute(view, at)) return undefined;
  const seconds = twoDigits(view, at + 17);
  const micros = fractionMicros(view, at + secondsLength, withoutZone(view, end));
  if (seconds < 0 || seconds > 59 || micros < 0) return undefined;
  const ms = lastMinute.ms + seconds * 1000;
  const time = hasMicros ? withMicros(ms, micros) : ms + ((micros / 1000) | 0);
  // The general reader knows whether the column cuts a far time.
  return typeof time === "number" ? time : undefined;
}

function withoutZone(view: DataView, end: number): number {
  return view.getUint8(end - 1) === letterZ ? end - 1 : end;
}

function dayAt(view: DataView, at: number): number | undefined {
  const year = 100 * twoDigits(view, at) + twoDigits(view, at + 2);
  if (year < 0 || view.getUint8(at + 4) !== dash || view.getUint8(at + 7) !== dash) return undefined;
  return epochDayOf(year, twoDigits(view, at + 5), twoDigits(view, at + 8));
}

/** Sets `lastMinute` if the text is valid. */
function readMinute(view: DataView, at: number): boolean {
  const days = dayAt(view, at);
  const separator = view.getUint8(at + dateLength);
  const hours = twoDigits(view, at + 11);
  const minutes = twoDigits(view, at + 14);
  if (days === undefined || (separator !== letterT && separator !== space)) return false;
  if (view.getUint8(at + 13) !== colon || hours < 0 || hours > 23 || minutes < 0 || minutes > 59) return false;
  lastMinute.head = view.getFloat64(at, true);
  lastMinute.tail = view.getFloat64(at + 8, true);
  lastMinute.ms = (days * 1440 + hours * 60 + minutes) * 60_000;
  return true;
}

/** Negative if the text is invalid, like the results below. */
function fractionMicros(view: DataView, at: number, end: number): number {
  if (at === end) return 0;
  const places = end - at - 1;
  if (places < 1 || places > placeMicros.length || view.getUint8(at) !== point) return noDigit;
  let micros = 0;
  for (let place = 0; place < places; place++) {
    const digit = digitAt(view, at + 1 + place);
    if (digit < 0) return noDigit;
    micros += digit * (placeMicros[place] as number);
  }
  return micros;
}

function twoDigits(view: DataView, at: number): number {
  return 10 * digitAt(view, at) + digitAt(view, at + 1);
}

function digitAt(view: DataView, at: number): number {
  const digit = view.getUint8(at) - zero;
  return digit >= 0 && digit <= 9 ? digit : noDigit;
}
