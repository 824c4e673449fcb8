/** Why a record has failed, for its dead letter. */
import { messageOfThrown, withCauses } from "../stack-of.ts";

/** A message can quote a whole record, and must still fit into its dead letter. */
const reasonCharactersMax = 10_000;

/** Returns the message, followed by those of the causes that add something: `fetch failed` alone explains nothing. */
export function reasonOf(thrown: unknown): string {
  let reason = "";
  for (const error of withCauses(thrown)) {
    const message = messageOfThrown(error) || String(Object(error).code ?? "");
    if (!reason.includes(message)) reason += reason === "" ? message : `: ${message}`;
  }
  return reason.slice(0, reasonCharactersMax);
}
