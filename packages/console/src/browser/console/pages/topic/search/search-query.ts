/** What a topic is searched for: a text anywhere, a text in the keys, or conditions on fields. */

import type { FeedInput } from "../../../api.ts";
import type { LogPosition } from "../records/records-in-view.ts";

export type RecordSearchKind = "text" | "key" | "fields";

export interface RecordSearch {
  readonly kind: RecordSearchKind;
  readonly text: string;
}

export const searchKindLabels: Readonly<Record<RecordSearchKind, string>> = {
  text: "Anywhere",
  key: "In keys",
  fields: "By fields",
};

/** From the parameters of the URL. */
export function parseSearchUrlParams(text: string | null, kind: string | null): RecordSearch | undefined {
  if (text === null || text === "") return undefined;
  return { text, kind: kind === "key" || kind === "fields" ? kind : "text" };
}

/** The same as parameters of the URL. */
export function toSearchUrlParams(search: RecordSearch | undefined): {
  find: string | undefined;
  in: string | undefined;
} {
  return { find: search?.text, in: search === undefined || search.kind === "text" ? undefined : search.kind };
}

/** The same as input for the server. Records from before the time `at` can follow its position, and are left out. */
export function toSearchRequest(
  search: RecordSearch | undefined,
  at: LogPosition,
): Pick<FeedInput<"search">, "text" | "in" | "filter" | "sinceMs"> {
  const since = typeof at === "object" && "time" in at ? { sinceMs: at.time } : {};
  if (search === undefined) return since;
  if (search.kind === "fields") return { ...since, filter: search.text };
  return { ...since, text: search.text, ...(search.kind === "key" && { in: ["key"] }) };
}

/** A name, and then a sign or a word that compares it, as in `total > 100`, `city = Oslo` or `key.startsWith("a")`. */
const condition =
  /^[\s(!]*(?:not\s+)?[\s(]*[\p{L}_$][\p{L}\p{N}_$.[\]-]*(?:\s+(?:=|<>)\s|\s+in\s*[[(]|\s+contains\s+["'“]|\s*(?:==|!=|[<>]=?)\s*["'“\d-]|\.(?:startsWith|endsWith|contains|exists|all)\()/iu;

/** Without spaces, `status=500` may be a text in a log. The record's own parts are meant as fields. */
const ownPartCondition = /^\s*(?:key|partition|offset|timestamp|headers\.[\w.-]+)\s*=/;

/** Whether the text looks like conditions on fields, and not like a text to find. */
export function looksLikeFieldFilter(text: string): boolean {
  return condition.test(text) || ownPartCondition.test(text);
}
