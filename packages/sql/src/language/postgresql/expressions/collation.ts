/**
 * Compiles COLLATE, and finds the collation for a name. A collation normally gives each text a sort key. Some languages
 * have no sort keys here, but Node's ICU can compare two of their texts. So a query numbers those texts as they come,
 * and such keys are only valid while it runs. `context.numbering` identifies that query.
 */

import { conditionError } from "../../../common/parser/sql-state.ts";
import { collatedPartOf, isCollatable, withCollation } from "../../../common/values/collations/collated-types.ts";
import { findCollation, localeOf } from "../../../common/values/collations/collations.ts";
import type { Collation, SqlType } from "../../../common/values/sql-type.ts";
import type { CompiledExpression } from "../../expressions/compiled.ts";
import type { CompilerContext } from "../../expressions/compiler.ts";
import { compareStandard } from "./comparisons.ts";
import { cast } from "./conversions.ts";
import { typeName, types } from "./types.ts";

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

/**
 * Returns a function that gives each text a key which sorts correctly among all earlier keys, such as [3] or [3, 0].
 */
export function createCollation(locale: string): (text: string) => readonly number[] {
  const { compare } = new Intl.Collator(locale);
  const root: Level = { first: 0, entries: new Map() };
  let bytes = 0;
  return (text) => {
    const key: number[] = [];
    for (let level = root; key.length < levelsMax && bytes < collatedBytesMax;) {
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

/** Each query has its own numbers. */
const numbered = new WeakMap<object, Map<string, Collation>>();

type CollationContext = Pick<CompilerContext, "database" | "numbering">;

export function collationNamed(name: string, context: CollationContext): Collation {
  const collation = findCollation(name);
  const { numbering = context } = context;
  const locale = collation.version === undefined && !collation.isLoose ? localeOf(name) : undefined;
  if (locale === undefined || numbering === "refused") return collation;
  const own = numbered.get(numbering) ?? new Map<string, Collation>();
  numbered.set(numbering, own.set(locale, own.get(locale) ?? { name, keyOf: createCollation(locale) }));
  return own.get(locale) as Collation;
}

/** Gives the texts that have no collation that of the database. */
export function withDefaultCollation(type: SqlType, context: CollationContext): SqlType {
  const name = context.database?.collation;
  return name === undefined ? type : withCollation(type, collationNamed(name, context), "constant");
}

export function collated(value: CompiledExpression, name: string, context: CompilerContext): CompiledExpression {
  const type = value.type ?? types.text;
  if (!isCollatable(collatedPartOf(type)))
    throw conditionError("datatype_mismatch", `COLLATE needs a text, but this is ${typeName(value.type)}.`);
  const isDefault = name.toLowerCase() === "default";
  const collation = collationNamed(isDefault ? (context.database?.collation ?? "C") : name, context);
  if (!isDefault && collation.version === undefined && localeOf(name) === undefined)
    throw conditionError(
      "undefined_object",
      `The collation "${name}" does not exist. Use for example "en-x-icu" or "de_DE".`,
    );
  return cast(value, withCollation(type, collation, "COLLATE"));
}
