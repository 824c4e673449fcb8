/** ALTER TYPE … ADD VALUE: a new label of an enum, also for the tables that have that type. */
import type { DataType } from "../parser/data-types.ts";
import type { Identifier } from "../parser/tree.ts";
import type { PlanContext } from "../planning/plan-context.ts";
import type { DataSource } from "../sources/source.ts";
import { StatementError } from "../statement-error.ts";
import type { CreateSource } from "../statements/create-source.ts";
import type { AlterType } from "../statements/custom-types.ts";
import { resolveType } from "../values/resolve-type.ts";
import { redefineSource, requireUnused } from "./alter-table.ts";
import type { StatementOutcome } from "./apply-statement.ts";
import { type Catalogue, withMapEntry } from "./catalogue.ts";
import type { DefaultFormats } from "./define-source.ts";

export function alterType(
  { name, label, isIfNotExists, before, after }: AlterType,
  catalogue: Catalogue,
  context: PlanContext,
  formats: DefaultFormats,
): StatementOutcome {
  const type = context.resolveType({ type: "own", name, at: name.at });
  const { labels } = type;
  if (labels === undefined) throw new StatementError(name, `${name.token} is not an enum.`);
  if (labels.includes(label.value)) {
    const message = `${name.token} already has the label '${label.value}'.`;
    if (isIfNotExists) return { catalogue, message };
    throw new StatementError(label, message);
  }
  const neighbour = before ?? after;
  const index = neighbour ? labels.indexOf(neighbour.value) : labels.length;
  if (index === -1) throw new StatementError(name, `${name.token} has no label '${neighbour?.value}'.`);
  const types = withMapEntry(catalogue.types, name.name, {
    ...type,
    labels: labels.toSpliced(after ? index + 1 : index, 0, label.value),
  });
  const changed: PlanContext = { ...context, resolveType: (each) => resolveType(each, types) };
  const sources = new Map(catalogue.sources);
  for (const source of sourcesDeclaredWith(name, catalogue)) {
    // The state of a view is sorted by the old labels.
    requireUnused(source, catalogue, name);
    sources.set(source.name, redefineSource(source, source.declaration as CreateSource, name, changed, formats));
  }
  return { catalogue: { ...catalogue, types, sources }, message: "ALTER TYPE" };
}

export function sourcesDeclaredWith({ name }: Identifier, { sources }: Catalogue): DataSource[] {
  const uses = (type: DataType): boolean => {
    if (type.type === "ARRAY") return uses(type.items);
    if (type.type === "MAP") return uses(type.keys) || uses(type.values);
    return type.type === "STRUCT"
      ? type.fields.some(({ dataType }) => uses(dataType))
      : type.type === "own" && type.name.name === name;
  };
  return [...sources.values()].filter(({ declaration }) => declaration?.columns.some(({ dataType }) => uses(dataType)));
}
