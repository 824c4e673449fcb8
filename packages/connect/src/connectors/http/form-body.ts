/** Reads `application/x-www-form-urlencoded`. */

/** A repeated name gets a list. Throws at an invalid escape, which URLSearchParams would replace. */
export function parseFormBody(text: string): Record<string, string | string[]> {
  const decoded = (part: string): string => decodeURIComponent(part.replaceAll("+", " "));
  const fields = new Map<string, string[]>();
  for (const pair of text.split("&")) {
    if (pair === "") continue;
    const [name = "", ...value] = pair.split("=");
    const values = fields.get(decoded(name)) ?? [];
    values.push(decoded(value.join("=")));
    fields.set(decoded(name), values);
  }
  return Object.fromEntries(Array.from(fields, ([name, all]) => [name, all.length === 1 ? String(all[0]) : all]));
}
