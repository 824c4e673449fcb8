/** The filter and the sort order of a long list, which are both part of the URL. */
import { useSearchParams } from "./search-params.ts";

export interface SortOrder {
  readonly by: string;
  readonly isDown: boolean;
}

export interface ListFilterAndSort {
  readonly find: string;
  readonly sort: SortOrder;
  setFind(text: string): void;
  /** Sorts by this column, or reverses the order if the list is already sorted by it. */
  sortBy(name: string): void;
}

/** `amounts` are the columns that sort in descending order first. */
export function useListFilterAndSort(defaultValue: SortOrder, amounts: readonly string[]): ListFilterAndSort {
  const [search, change] = useSearchParams();
  const by = search.get("sort") ?? defaultValue.by;
  const isFirstDown = (name: string): boolean =>
    name === defaultValue.by ? defaultValue.isDown : amounts.includes(name);
  const isDown = search.has("turned") ? !isFirstDown(by) : isFirstDown(by);
  return {
    find: search.get("find") ?? "",
    sort: { by, isDown },
    setFind: (text) => change((next) => (text === "" ? next.delete("find") : next.set("find", text))),
    sortBy: (name) =>
      change((next) => {
        if (name === by && !search.has("turned")) next.set("turned", "");
        else next.delete("turned");
        next.set("sort", name);
      }),
  };
}

/** Returns a filter for texts that contain all words of `find`, in any order. */
export function createWordFilter(find: string): (text: string) => boolean {
  const words = find.toLowerCase().split(/\s+/).filter(Boolean);
  return (text) => {
    const lower = text.toLowerCase();
    return words.every((word) => lower.includes(word));
  };
}

/** Sorts by a name or an amount. Unknown values are last in either order. */
export function sortRows<Row>(
  rows: readonly Row[],
  valueIn: (row: Row) => string | number | null | undefined,
  isDown: boolean,
): Row[] {
  const sign = isDown ? -1 : 1;
  const valued = rows.map((row) => ({ row, value: valueIn(row) ?? null }));
  return valued
    .toSorted((a, b) => {
      if (a.value === null || b.value === null) return Number(a.value === null) - Number(b.value === null);
      return a.value === b.value ? 0 : a.value < b.value ? -sign : sign;
    })
    .map(({ row }) => row);
}
