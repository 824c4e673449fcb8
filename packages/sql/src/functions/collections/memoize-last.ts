/** Caches the result for the last argument, since patterns rarely change from row to row. */

export function memoizeLast<Result>(prepare: (text: string) => Result): (text: string) => Result {
  let last: { readonly text: string; readonly result: Result } | undefined;
  return (text) => {
    if (last?.text !== text) last = { text, result: prepare(text) };
    return last.result;
  };
}
