/** The search and the page of a list of jobs. Both are in the URL, as `LIST-find` and `LIST-page`. */
import { useSearchParams } from "../../parts/search-params.ts";
import { useAfterPause } from "../../parts/use-after-pause.ts";

interface JobSearch {
  /** The text of the field. */
  readonly typed: string;
  /** The text that is searched for, once the user has stopped typing. */
  readonly find: string;
  /** From 0. */
  readonly page: number;
  search(text: string): void;
  turnTo(page: number): void;
}

export function useJobSearch(list: "dead" | "scheduled"): JobSearch {
  const [params, change] = useSearchParams();
  const [findName, pageName] = [`${list}-find`, `${list}-page`];
  const typed = params.get(findName) ?? "";
  const pageNumber = params.get(pageName) ?? "";
  const set = (text: string, page: number): void =>
    change((next) => {
      if (text === "") next.delete(findName);
      else next.set(findName, text);
      if (page === 0) next.delete(pageName);
      else next.set(pageName, String(page + 1));
    });
  return {
    typed,
    find: useAfterPause(typed.trim()),
    page: /^[1-9]\d{0,8}$/.test(pageNumber) ? Number(pageNumber) - 1 : 0,
    search: (text) => set(text, 0),
    turnTo: (page) => set(typed, page),
  };
}
