/** What a topic is searched for: a text anywhere, a text in the keys, or conditions on fields. */
import type { FeedInput } from "../../../api.ts";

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

/** The same as input for the server. */
export function toSearchRequest(search: RecordSearch | undefined): Pick<FeedInput<"search">, "text" | "in" | "filter"> {
  if (search === undefined) return {};
  if (search.kind === "fields") return { filter: search.text };
  return { text: search.text, ...(search.kind === "key" && { in: ["key"] }) };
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
