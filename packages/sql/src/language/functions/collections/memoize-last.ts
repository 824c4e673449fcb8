/** Caches the result for the last argument, since patterns rarely change from row to row. */

export function memoizeLast<Result, Given = string>(prepare: (given: Given) => Result): (given: Given) => Result {
  let last: { readonly given: Given; readonly result: Result } | undefined;
  return (given) => {
    if (last === undefined || last.given !== given) last = { given, result: prepare(given) };
    return last.result;
  };
}
