/**
 * COLLATE with a language's order. ICU compares two texts, but gives JavaScript no sort keys. So a query numbers the
 * texts as they come, and such keys are only valid while it runs.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import type { SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { compareStandard } from "./comparisons.ts";
import { cast } from "./conversions.ts";
import { typeName, types } from "./types.ts";

type Collation = NonNullable<SqlType["collation"]>;

/** The memory for the different texts of one query. */
const collatedBytesMax = 128 * 1024 * 1024;
const bytesPerEntry = 100;
/** Random texts need about 20 levels, and sorted ones one. */
const levelsMax = 2_000;

/** Sorted texts with consecutive numbers. It grows at both ends, and a text between two entries goes to a deeper level. */
interface Level {
  first: number;
  readonly entries: Map<number, { readonly text: string; following?: Level }>;
}

export function createCollation(locale: string): Collation {
  const { compare } = new Intl.Collator(locale);
  const root: Level = { first: 0, entries: new Map() };
  let bytes = 0;
  return (text) => {
    const key: number[] = [];
    for (let level = root; key.length < levelsMax && bytes < collatedBytesMax; ) {
      const end = level.first + level.entries.size;
      let [low, high] = [level.first, end];
      while (low < high) {
        const middle = (low + high) >> 1;
        const other = level.entries.get(middle)?.text as string;
        if (other === text) return [...key, middle];
        if ((compare(text, other) || compareStandard(text, other)) < 0) high = middle;
        else low = middle + 1;
      }
      const before = level.entries.get(low - 1);
      if (before === undefined || low === end) {
        const number = low === end ? end : --level.first;
        level.entries.set(number, { text });
        bytes += bytesPerEntry + 2 * text.length;
        return [...key, number];
      }
      key.push(low - 1);
      before.following ??= { first: 0, entries: new Map() };
      level = before.following;
    }
    throw conditionError(
      "program_limit_exceeded",
      "The query has too many different texts for COLLATE. Restrict its rows with WHERE.",
    );
  };
}

/** Takes ICU's names, such as `de-x-icu`, and those of the C library, such as `en_US.utf8`. */
function localeOf(name: string): string {
  // English has the root order, while `und` would select the machine's language.
  const tag = name
    .replace(/-x-icu$|\.utf-?8$/i, "")
    .replaceAll("_", "-")
    .replace(/^(?:und|unicode)\b/i, "en");
  try {
    const [locale] = Intl.Collator.supportedLocalesOf(tag);
    if (locale !== undefined) return locale;
  } catch {
    // It is not a language tag.
  }
  throw conditionError(
    "undefined_object",
    `The collation "${name}" does not exist. Use for example "en-x-icu" or "de_DE".`,
  );
}

/** Each query has its own context. */
const collations = new WeakMap<CompilerContext, Map<string, Collation>>();

export function collated(value: CompiledExpression, name: string, context: CompilerContext): CompiledExpression {
  if (value.type !== null && typeName(value.type) !== "text")
    throw conditionError("datatype_mismatch", `COLLATE needs a text, but this is ${typeName(value.type)}.`);
  const [locale, own] = [localeOf(name), collations.get(context) ?? new Map<string, Collation>()];
  const collation = own.get(locale) ?? createCollation(locale);
  collations.set(context, own.set(locale, collation));
  return cast(value, { ...types.text, collation });
}
