/** Caches a function's result for its last argument, such as a pattern, which rarely changes from row to row. */

export function memoizeLast<Result, Given = string>(prepare: (given: Given) => Result): (given: Given) => Result {
  let last: { readonly given: Given; readonly result: Result } | undefined;
  return (given) => {
    if (last === undefined || last.given !== given) last = { given, result: prepare(given) };
    return last.result;
  };
}
