/** Validates a regular expression, and limits its size, so that matching it does not block other requests. */
import { errorCode } from "@samsa/protocol";
import { RE2JS, RE2JSSyntaxException } from "re2js";
import type { ApiError } from "../../groups/api-error.ts";

/**
 * In characters, with counted repetitions multiplied out. At this size, matching a long name takes milliseconds at
 * worst.
 */
const sizeMax = 4096;

export function invalidRegexError(regex: string): ApiError | undefined {
  if (sizeOf(regex) > sizeMax) return invalid(regex.slice(0, sizeMax), "expression too large");
  try {
    RE2JS.compile(regex);
    return undefined;
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    return invalid(regex, error.getDescription());
  }
}

/** An upper bound: text before a repeated group is counted as part of the group. */
function sizeOf(regex: string): number {
  let [size, times] = [regex.length, 1];
  for (const [, before, least, most] of regex.matchAll(/(.)\{(\d+)(?:,(\d*))?\}/gs)) {
    const count = Math.max(1, Number(least), Number(most ?? 0));
    if (before === ")") times *= count;
    else size += count;
  }
  return size * times;
}

function invalid(regex: string, reason: string): ApiError {
  const message = `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${reason}.`;
  return { code: errorCode.INVALID_REGULAR_EXPRESSION, message };
}
