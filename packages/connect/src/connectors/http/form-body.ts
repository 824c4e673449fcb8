/** Reads `application/x-www-form-urlencoded`. */

/** A repeated name gets a list. Throws at an invalid escape, which URLSearchParams would replace. */
export function parseFormBody(text: string, contentType = ""): Record<string, string | string[]> {
  // Any text can be split into fields, so only the header shows another format.
  const [other] = /^(?:multipart\/|[\w.+/-]*(?:json|xml))[\w-]*/i.exec(contentType) ?? [];
  if (other !== undefined) throw new Error(`Its Content-Type is ${other}.`);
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
