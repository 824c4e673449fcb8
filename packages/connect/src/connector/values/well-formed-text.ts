/** Refuses texts that UTF-8 cannot represent. */
import { RecordRefused, type SinkRecord } from "../index.ts";

/** For texts that are written as UTF-8. The encoder would write U+FFFD, which can also give two rows one key. */
export function requireWellFormedText(record: SinkRecord | undefined, text: string): string {
  if (text.isWellFormed()) return text;
  throw new RecordRefused(record, "A text has half of a surrogate pair, which UTF-8 cannot represent.");
}
