/** As in Java, invalid UTF-8 in JSON and in the strings of Avro and proto2 becomes U+FFFD. The decoders record that for their callers. */
import { isUtf8 } from "@samsa/values";

let replacedText: string | undefined;

/** A string with invalid UTF-8 in the last decoded value; undefined if it has none. */
export const lastInvalidUtf8Text = (): string | undefined => replacedText;

/** Must be called before each value is decoded. */
export function resetInvalidUtf8Text(): void {
  replacedText = undefined;
}

/** `text` has U+FFFD, and was decoded from `bytes`. */
export function recordInvalidUtf8Text(text: string, bytes: Buffer): void {
  if (!isUtf8(bytes)) replacedText = text;
}
