/**
 * Finds the anomalies that READ COMMITTED forbids, and stale reads, in a history of appends to lists. It imports nothing.
 *
 * A transaction appends its id twice to each of its rows. So the final lists have the order of all commits to a row, and
 * a single id is an intermediate state. The names of the anomalies are those of Adya (1999).
 */

export type Lists = ReadonlyMap<string, readonly number[]>;

export interface Transaction {
  readonly id: number;
  readonly rows: readonly string[];
  readonly outcome: "committed" | "aborted" | "unknown";
  /** When its client got the outcome. */
  readonly endMs: number;
}

/** One statement. */
export interface Read {
  readonly startMs: number;
  readonly lists: Lists;
  /** The transaction in which it ran, after all appends of that. */
  readonly within?: Transaction | undefined;
}

export function findAnomalies(transactions: readonly Transaction[], reads: readonly Read[], final: Lists): string[] {
  const isStored = ({ id, rows }: Transaction): boolean => rows.some((row) => final.get(row)?.includes(id));
  const stored = transactions.filter(isStored);
  const found = transactions.flatMap((each) => {
    const { id, rows, outcome } = each;
    if (!isStored(each)) return outcome === "committed" ? `lost write: ${id}` : [];
    if (outcome === "aborted") return `aborted write: ${id}`;
    return rows.every((row) => countOf(final.get(row), id) === 2) ? [] : `partial or repeated write: ${id}`;
  });
  const storedIds = new Set(stored.map(({ id }) => id));
  /** By transaction, those that have overwritten it or have read from it. */
  const later = new Map(stored.map(({ id }) => [id, new Set<number>()]));
  for (const list of final.values())
    for (const [at, id] of list.entries()) if (at > 0 && list[at - 1] !== id) later.get(list[at - 1] ?? 0)?.add(id);
  for (const { startMs, lists, within } of reads) {
    const isAborted = within !== undefined && !storedIds.has(within.id);
    // A transaction that will fail with a conflict can have outdated versions of its own rows.
    const judged = [...lists].filter(([row]) => !(isAborted && within.rows.includes(row)));
    const has = (id: number): boolean => judged.some(([, list]) => list.includes(id));
    for (const row of within?.rows ?? [])
      if (lists.has(row) && countOf(lists.get(row), within?.id) !== 2) found.push(`own write missing: ${within?.id}`);
    for (const [row, list] of judged) {
      const last = list.at(-1);
      if (list.some((id) => !storedIds.has(id))) found.push(`G1a, aborted read of ${row}: ${list}`);
      else if (list.length % 2 === 1) found.push(`G1b, intermediate read of ${row}: ${last}`);
      else if (list.some((id, at) => final.get(row)?.[at] !== id)) found.push(`lost update of ${row}: ${list}`);
      if (within !== undefined && !isAborted && last !== within.id) later.get(last ?? 0)?.add(within.id);
      for (const { id, rows, outcome, endMs } of stored) {
        if (!rows.includes(row) || list.includes(id)) continue;
        if (has(id)) found.push(`a statement has only a part of ${id}, without ${row}`);
        else if (outcome === "committed" && endMs < startMs) found.push(`stale read of ${row}: it lacks ${id}`);
      }
    }
  }
  return hasCycle(later) ? [...found, "G0 or G1c, a cycle of writes and reads"] : found;
}

const countOf = (list: readonly number[] = [], id?: number): number => list.filter((each) => each === id).length;

function hasCycle(later: ReadonlyMap<number, ReadonlySet<number>>): boolean {
  const states = new Map<number, "open" | "done">();
  const visit = (id: number): boolean => {
    if (states.has(id)) return states.get(id) === "open";
    states.set(id, "open");
    const isCyclic = [...(later.get(id) ?? [])].some(visit);
    states.set(id, "done");
    return isCyclic;
  };
  return [...later.keys()].some(visit);
}
