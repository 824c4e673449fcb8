/** Functional dependencies: rows that agree in some columns also agree in the columns that these determine. */
import type { Join, Relation } from "./relation.ts";
import { type Column, distinctColumns, isEquality, isSubset } from "./scalar.ts";

type Columns = readonly Column[];

/** It finds more keys than the facts of a step have. Those decide a stored view's plan, so they cannot grow. */
export function isUniqueKey(columns: Columns, relation: Relation): boolean {
  return isSubset(relation.keys[0], closureOf(columns, relation));
}

function closureOf(known: Columns, relation: Relation): Columns {
  const found = determinedBy(known, relation);
  return isSubset(found, known) ? found : closureOf(found, relation);
}

/** One pass. The result has only columns of the relation. */
function determinedBy(given: Columns, relation: Relation): Columns {
  const own = (columns: Columns): Columns => relation.columns.filter((column) => columns.includes(column));
  const found = own([...given, ...determinedInInputs(own(given), relation)]);
  return relation.keys.some((key) => isSubset(key, found)) ? relation.columns : found;
}

function determinedInInputs(known: Columns, relation: Relation): Columns {
  switch (relation.type) {
    case "filter":
    case "expand":
    case "ordered":
      return determinedBy(known, relation.input);
    case "extend": {
      const found = determinedBy(known, relation.input);
      return isSubset(relation.definition.inputs, found) ? [...found, relation.column] : found;
    }
    case "aggregate":
      return closureOf(known, relation.input);
    case "join":
      return relation.kind === "full" ? [] : determinedInJoin(known, relation);
    default:
      return [];
  }
}

function determinedInJoin(known: Columns, { kind, left, right, comparisons, conditions }: Join): Columns {
  const ofLeft = determinedBy(known, left);
  const tested = [...comparisons.map((each) => each.left), ...conditions.flatMap(({ inputs }) => inputs)];
  // The dependencies of the right input do not hold between a match and padding.
  const isPaddingKnown =
    kind === "inner" ||
    isSubset(tested, distinctColumns(ofLeft, right.columns)) ||
    comparisons.some((each) => each.operator === "=" && known.includes(each.right));
  if (!isPaddingKnown) return ofLeft;
  const equalities = comparisons.filter(isEquality);
  const toRight = equalities.flatMap((each) => (ofLeft.includes(each.left) ? each.right : []));
  const ofRight = determinedBy([...known, ...toRight], right);
  const toLeft = equalities.flatMap((each) => (kind === "inner" && ofRight.includes(each.right) ? each.left : []));
  return [...ofLeft, ...ofRight, ...toLeft];
}
