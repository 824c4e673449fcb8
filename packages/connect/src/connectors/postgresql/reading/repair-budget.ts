/** Limits the snapshots that repair `rows-outdated`, because a cause that persists raises it again after each one. */
import { BoundedMap } from "@samsa/env";

const snapshotsMax = 5;
/** The count of a table starts again when it has not had the problem for so long. */
const quietMs = 3_600_000;
const tablesMax = 1000;

export class RepairBudget {
  readonly #tables = new BoundedMap<number, { readonly count: number; readonly lastMs: number }>(tablesMax);

  /** Whether the table may get another snapshot. The call counts as one. */
  take(tableId: number, nowMs: number): boolean {
    const known = this.#tables.get(tableId);
    const count = known === undefined || nowMs - known.lastMs >= quietMs ? 1 : known.count + 1;
    this.#tables.set(tableId, { count, lastMs: nowMs });
    return count <= snapshotsMax;
  }

  /** The table still has the problem. A snapshot can take longer than `quietMs`. */
  extend(tableId: number, nowMs: number): void {
    const known = this.#tables.get(tableId);
    if (known !== undefined) this.#tables.set(tableId, { ...known, lastMs: nowMs });
  }
}
