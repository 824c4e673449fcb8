/**
 * The text of a setting's documentation. Apache Kafka's is written in HTML, for its web site; placeholders such as
 * `<name>` are no elements, and stay.
 */
const elements = "a|b|br|code|div|em|i|li|ol|p|pre|span|strong|table|tbody|td|th|tr|tt|ul|h[1-6]";
const attributes = `(?:\\s+[\\w-]+=(?:"[^"]*"|'[^']*'))*`;
const tag = new RegExp(`</?(${elements})${attributes}\\s*/?>`, "gi");
const breaks = /^(br|div|li|ol|p|pre|table|td|th|tr|ul|h\d)$/i;
const entities: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'", nbsp: " " };

export function htmlToPlainText(html: string): string {
  return html
    .replace(tag, (_, name: string) => (breaks.test(name) ? " " : ""))
    .replace(/&(\w+|#\d+);/g, (whole, name: string) =>
      name.startsWith("#") ? String.fromCodePoint(Number(name.slice(1))) : (entities[name] ?? whole),
    )
    .replace(/\s+/g, " ")
    .trim();
}
