/** One line of delimited values. Values that would be ambiguous are quoted, and a quote inside is doubled. */

/** Returns the unquoted values of the line. A trailing line break is ignored. */
export function splitCsvLine(text: string, delimiter: string): string[] {
  const line = text.endsWith("\n") ? text.replace(/\r?\n$/, "") : text;
  if (!line.includes('"')) return line.split(delimiter);
  const values: string[] = [];
  for (let at = 0; at <= line.length; at++) {
    // White space before a quote is ignored.
    const start = skipSpace(line, at, delimiter);
    if (line[start] === '"') {
      const end = closingQuote(line, start);
      values.push(line.slice(start + 1, end).replaceAll('""', '"'));
      at = skipSpace(line, end + 1, delimiter);
      if (at < line.length && line[at] !== delimiter)
        throw new Error(`Expected a delimiter after the closing quote at character ${end + 1}.`);
    } else {
      const end = line.indexOf(delimiter, at);
      values.push(line.slice(at, end < 0 ? undefined : end));
      at = end < 0 ? line.length : end;
    }
  }
  return values;
}

function skipSpace(line: string, from: number, delimiter: string): number {
  let at = from;
  while (line[at] !== delimiter && (line[at] === " " || line[at] === "\t")) at++;
  return at;
}

function closingQuote(line: string, openingQuote: number): number {
  let at = line.indexOf('"', openingQuote + 1);
  while (at >= 0 && line[at + 1] === '"') at = line.indexOf('"', at + 2);
  if (at < 0) throw new Error(`The quote at character ${openingQuote + 1} is not closed.`);
  return at;
}

/**
 * Quotes the value if necessary, exactly as ksqlDB does, because keys must have the same bytes: the first value is
 * quoted unless it begins with a letter or digit.
 */
export function quoteCsvField(value: string, delimiter: string, isFirst: boolean): string {
  const isBare = !(isFirst ? misreadFirst : misread).test(value) && !value.includes(delimiter);
  return isBare ? value : `"${value.replaceAll('"', '""')}"`;
}

const misread = /^[\0-#]|["\r\n]|[\0- ]$/;
const misreadFirst = /^$|^[^0-9A-Za-z]|["\r\n]|[\0- ]$/;
