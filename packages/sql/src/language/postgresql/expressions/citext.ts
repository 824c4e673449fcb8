/** The extension's type `citext`: a text that is compared in lower case. */

import { conditionError } from "../../../common/parser/sql-state.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import { cast } from "./conversions.ts";
import { isCitext, types } from "./types.ts";

const caselessOperators: Readonly<Record<string, string>> = { LIKE: "ILIKE", "~": "~*" };

/** The call on texts that has the same result. Undefined if no argument is a citext. */
export function callOnCitext(
  name: string,
  given: readonly CompiledExpression[],
): { readonly name: string; readonly values: readonly CompiledExpression[] } | undefined {
  if (!given.some(({ type }) => isCitext(type))) return undefined;
  const values = given.map((value) => (isCitext(value.type) ? cast(value, types.text) : value));
  if (!isCitext(given[0]?.type ?? null)) return { name, values };
  // The extension has its own versions of these, which ignore case.
  if (/^(?:SETOF )?(?:REGEXP_|STRPOS|SPLIT_PART|TRANSLATE)/.test(name))
    throw conditionError(
      "feature_not_supported",
      `${name.replace("SETOF ", "")} is not supported for citext. Use lower(…) or ::text.`,
    );
  return { name: caselessOperators[name] ?? name, values };
}
