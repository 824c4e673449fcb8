/** Up to 0.8, `samsa produce` sent lines that end with a carriage return alone as one record. */
import { isReleaseUpTo, parseRelease } from "@samsa/env";
import type { Terminal } from "../terminal/terminal.ts";

/** The header segments of HL7, whose messages end each segment with a carriage return. */
const hl7Start = /^(?:MSH|FHS|BHS)\|/;

/** Returns whether such an input is split, and warns if so. */
export function splitsAtReturns(whole: Buffer, terminal: Terminal): boolean {
  if (isReleaseUpTo(parseRelease(process.env.SAMSA_COMPATIBILITY ?? ""), "0.8")) return false;
  if (hl7Start.test(whole.toString("latin1", 0, 5).trimStart())) return false;
  terminal.writeMessage(
    "Warning: the lines end with carriage returns, and each is sent as a record. To send the input as one record, end it with a line feed.",
  );
  return true;
}
