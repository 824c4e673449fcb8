/** Reads `application/x-www-form-urlencoded`. */

/** `fetch` declares a string as plain text, and other clients declare nothing. */
const formTypes: ReadonlySet<string> = new Set(["application/x-www-form-urlencoded", "text/plain", ""]);

/** A repeated name gets a list. Throws at an invalid escape, which URLSearchParams would replace. */
export function parseFormBody(text: string, contentType = ""): Record<string, string | string[]> {
  // Any text can be split into fields, so only the header shows another format.
  const type = contentType.replace(/[\s;,].*/s, "").toLowerCase();
  if (!formTypes.has(type)) throw new Error(`Its Content-Type is ${type}.`);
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
