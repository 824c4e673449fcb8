/**
 * Splits a request's items into those for which the client is authorized and those that are refused. Refused items must
 * not get past the handler.
 */
export function splitByPermission<T>(
  items: readonly T[],
  isPermitted: (item: T) => boolean,
): { readonly permitted: T[]; readonly refused: T[] } {
  const [permitted, refused]: [T[], T[]] = [[], []];
  for (const item of items) (isPermitted(item) ? permitted : refused).push(item);
  return { permitted, refused };
}
