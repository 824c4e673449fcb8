/** Splits a key from its window. */
import { ProtocolError } from "@samsa/protocol";
import type { KeyFormat } from "../description/description.ts";
import { bytesToText } from "../description/value-text.ts";
import { decodeSessionKey, decodeWindowedKey, decodeWindowStoreKey } from "../formats/index.ts";

export interface ReadableKey {
  readonly key: string;
  readonly startMs?: number;
  /** Undefined if the size of the window is unknown. */
  readonly endMs?: number;
}

const decoders = { time: decodeWindowedKey, numbered: decodeWindowStoreKey, session: decodeSessionKey };
/** The largest time that a Date can have. */
const timeMsMax = 8.64e15;

/** Bytes that do not end with a window are a plain key. */
export function readKey(bytes: Buffer, { type, window, sizeMs }: KeyFormat): ReadableKey {
  if (window === undefined) return { key: bytesToText(bytes, type) };
  try {
    const parts: { key: Buffer; startMs: number; endMs?: number } = decoders[window](bytes);
    const { key, startMs, endMs = startMs + (sizeMs ?? Number.POSITIVE_INFINITY) } = parts;
    if (Math.abs(startMs) <= timeMsMax)
      return { key: bytesToText(key, type), startMs, ...(Math.abs(endMs) <= timeMsMax && { endMs }) };
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return { key: bytesToText(bytes, undefined) };
}
