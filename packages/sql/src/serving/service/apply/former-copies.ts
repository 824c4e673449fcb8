/**
 * For `samsa sql apply`: decides whether a view must be replaced although its text is unchanged. When a table's columns
 * change, it gets a new copy, and its views keep reading the *former copy*. Each such copy costs as much as the table,
 * so a table keeps at most one, and only if it merely lacks new columns that the views do not read.
 */

import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { columnsReadBy } from "../../../engine/catalogue/replacement-checks.ts";
import { formerCopiesOf, sharedTablesOf } from "../../../engine/catalogue/view-sharing.ts";
import { versionsOfView } from "../../../engine/catalogue/view-versions.ts";
import type { StoredTable } from "../../../language/sources/source.ts";

/** `target` is the catalogue at the end of the plan. A paused view stays. */
export function mustLeaveFormerCopy(view: string, catalogue: Catalogue, target: Catalogue): boolean {
  const [current, final] = [catalogue, target].map((each) => versionsOfView(view, each).current);
  if (current?.isPaused !== false) return false;
  return formerCopiesOf(current, catalogue).some(
    (former) =>
      !lacksOnlyNewColumns(former, catalogue) ||
      !isOldestCopy(former, catalogue) ||
      final === undefined ||
      readsNewColumn(final, former, target),
  );
}

function lacksOnlyNewColumns({ name, stored }: StoredTable, { sources }: Catalogue): boolean {
  const widenedFrom = sources.get(name)?.stored?.widenedFrom;
  return widenedFrom !== undefined && widenedFrom <= stored.number;
}

function isOldestCopy({ name, stored }: StoredTable, { queries }: Catalogue): boolean {
  const shared = [...queries.values()].flatMap(sharedTablesOf);
  return shared.every((each) => each.name !== name || each.stored.number >= stored.number);
}

/** The same text can read a new column without another result column, as `to_json(t)` or a NATURAL JOIN does. */
function readsNewColumn(query: PersistentQuery, former: StoredTable, { sources }: Catalogue): boolean {
  const added = sources.get(former.name)?.columns.slice(former.columns.length) ?? [];
  return columnsReadBy(query, former.name).some((read) => added.some(({ name }) => name === read.name));
}
