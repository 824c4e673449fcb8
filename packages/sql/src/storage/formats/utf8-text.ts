/** The text of a key or value, which is UTF-8. What has no equivalent becomes U+FFFD, as in ksqlDB, and is reported. */
import { isUtf8 } from "@samsa/values";
import type { FormatReadOptions } from "./row-format.ts";

/** A byte-order mark, which some Windows programs write, is removed. */
export function decodeUtf8WithoutBom(bytes: Buffer, report: FormatReadOptions["report"]): string {
  const text = decodeUtf8(bytes, report);
  return text.charCodeAt(0) === byteOrderMark ? text.slice(1) : text;
}

const byteOrderMark = 0xfeff;

export function decodeUtf8(bytes: Buffer, report: FormatReadOptions["report"]): string {
  const text = bytes.toString("utf8");
  if (text.includes("\ufffd") && !isUtf8(bytes)) report?.(invalidUtf8Warning(text));
  return text;
}

export function invalidUtf8Warning(text: string): string {
  const at = text.indexOf("\ufffd");
  return `Bytes that are not valid UTF-8 have become U+FFFD in '${text.slice(Math.max(at - 30, 0), at + 20)}'.`;
}

/** SUBSTRING, or an escape in JSON, can leave half of a surrogate pair. */
export function reportLoneSurrogates(text: string, column: string, report: FormatReadOptions["report"]): void {
  if (!text.isWellFormed()) report?.(`${column} has half of a surrogate pair, which is written as U+FFFD.`);
}

/** Whether the bytes are only spaces, tabs and line ends. */
export function isBlankText(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d);
}
