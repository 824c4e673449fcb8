/**
 * Decides whether some columns of a plan are a unique key, by functional dependencies: rows that agree in some columns
 * also agree in the columns that these *determine*. For example, in `orders o JOIN users u ON o.user = u.id`, `o.id`
 * determines `o.user`, and so `u.id`, and so all columns of `u`.
 */
import type { Join, Relation } from "./relation.ts";
import { type Column, distinctColumns, isEquality, isSubset } from "./scalar.ts";

type Columns = readonly Column[];

/**
 * The columns that a join above compares with `=`, so rows with NULL in them do not count. Undefined to ignore
 * constraints.
 */
type Matched = Columns | undefined;

/**
 * Finds more keys than a node's own `keys`. Those decide the plans of stored views, so they must not grow. With
 * `usesConstraints`, the unique constraints of a database count too, although they can be dropped later.
 */
export function isUniqueKey(columns: Columns, relation: Relation, { usesConstraints = false } = {}): boolean {
  return isSubset(relation.keys[0], closureOf(columns, relation, usesConstraints ? [] : undefined));
}

function closureOf(known: Columns, relation: Relation, matched: Matched): Columns {
  const found = determinedBy(known, relation, matched);
  return isSubset(found, known) ? found : closureOf(found, relation, matched);
}

/** One round of the closure. The result has only columns of the relation. */
function determinedBy(given: Columns, relation: Relation, matched: Matched): Columns {
  const own = (columns: Columns): Columns => relation.columns.filter((column) => columns.includes(column));
  const found = own([...given, ...determinedInInputs(own(given), relation, matched)]);
  return relation.keys.some((key) => isSubset(key, found)) ? relation.columns : found;
}

function determinedInInputs(known: Columns, relation: Relation, matched: Matched): Columns {
  switch (relation.type) {
    case "scan": {
      const applies = (key: Columns): boolean => isSubset(key, known) && isSubset(key, matched ?? []);
      return relation.constraints?.some(applies) ? relation.columns : [];
    }
    case "filter":
    case "expand":
    case "ordered":
      return determinedBy(known, relation.input, matched);
    case "extend": {
      const found = determinedBy(known, relation.input, matched);
      return isSubset(relation.definition.inputs, found) ? [...found, relation.column] : found;
    }
    case "aggregate":
      return closureOf(known, relation.input, matched);
    case "join":
      return relation.kind === "full" ? [] : determinedInJoin(known, relation, matched);
    default:
      return [];
  }
}

function determinedInJoin(known: Columns, join: Join, matched: Matched): Columns {
  const { kind, left, right, comparisons, conditions } = join;
  const strict = comparisons.filter(({ operator }) => operator === "=");
  const matchedLeft = matched && [...matched, ...(kind === "inner" ? strict.map((each) => each.left) : [])];
  const ofLeft = determinedBy(known, left, matchedLeft);
  const tested = [...comparisons.map((each) => each.left), ...conditions.flatMap(({ inputs }) => inputs)];
  // The right input's dependencies do not hold between a matched row and a row that is padded with NULLs.
  const isPaddingKnown =
    kind === "inner" ||
    isSubset(tested, distinctColumns(ofLeft, right.columns)) ||
    strict.some((each) => known.includes(each.right));
  if (!isPaddingKnown) return ofLeft;
  const equalities = comparisons.filter(isEquality);
  const toRight = equalities.flatMap((each) => (ofLeft.includes(each.left) ? each.right : []));
  const matchedRight = matched && [...matched, ...strict.map((each) => each.right)];
  const ofRight = determinedBy([...known, ...toRight], right, matchedRight);
  const toLeft = equalities.flatMap((each) => (kind === "inner" && ofRight.includes(each.right) ? each.left : []));
  return [...ofLeft, ...ofRight, ...toLeft];
}
