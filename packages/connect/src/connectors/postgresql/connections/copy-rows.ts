/** Parses the text format of COPY (postgresql.org/docs/current/sql-copy.html). */

/** Null stands for NULL. */
export type CopyTextRow = (string | null)[];

const newline = 0x0a;
const escapes: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" };

function valueIn(field: string): string | null {
  if (!field.includes("\\")) return field;
  return field === "\\N" ? null : field.replaceAll(/\\(.)/gs, (_, letter: string) => escapes[letter] ?? letter);
}

export class CopyRowParser {
  /** The start of a row whose end is in a later chunk. */
  #parts: Buffer[] = [];

  *take(chunk: Buffer): Generator<{ readonly row: CopyTextRow; readonly sizeInBytes: number }> {
    let from = 0;
    for (let end = chunk.indexOf(newline); end >= 0; end = chunk.indexOf(newline, from)) {
      const joined =
        this.#parts.length === 0 ? undefined : Buffer.concat([...this.#parts.splice(0), chunk.subarray(from, end)]);
      const line = joined?.toString() ?? chunk.toString("utf8", from, end);
      const fields = line.split("\t");
      yield { row: line.includes("\\") ? fields.map(valueIn) : fields, sizeInBytes: joined?.length ?? end - from };
      from = end + 1;
    }
    if (from < chunk.length) this.#parts.push(chunk.subarray(from));
  }
}
