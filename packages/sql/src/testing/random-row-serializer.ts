/** For tests: serializes rows as other languages and tools do. Each call returns one of many equivalent forms. */
import type { Random } from "@samsa/env";
import { formatDecimal } from "@samsa/values";
import type { SqlType, StructField } from "../common/values/sql-type.ts";
import type { Row, SqlValue } from "../common/values/sql-value.ts";
import { formatSqlValue } from "../common/values/value-text.ts";
import type { FormatSettings } from "../storage/formats/format-settings.ts";
import type { FormatColumn } from "../storage/formats/row-format.ts";

const byteOrderMark = "\ufeff";

export class RandomRowSerializer {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns undefined if the format has only one form. `isBare`: a single column is not wrapped in an object. */
  spell(row: Row, columns: readonly FormatColumn[], { name }: FormatSettings, isBare: boolean): Buffer | undefined {
    if (name !== "JSON" && name !== "DELIMITED") return undefined;
    const [single] = columns;
    const text =
      name === "DELIMITED"
        ? this.#line(row, columns)
        : this.#spaced(
            isBare && single !== undefined ? this.#json(row[0] ?? null, single.type) : this.#object(row, columns),
          );
    return Buffer.from(this.#chance(10) ? byteOrderMark + text : text);
  }

  #chance(oneIn: number): boolean {
    return this.#random.integer(oneIn) === 0;
  }

  #oneOf<Item>(...items: readonly [Item, ...Item[]]): Item {
    return items[this.#random.integer(items.length)] ?? items[0];
  }

  #spaced(text: string): string {
    return `${this.#space()}${text}${this.#space()}`;
  }

  #space(): string {
    return this.#chance(3) ? this.#oneOf(" ", "  ", "\n", "\t", "\r\n") : "";
  }

  #object(row: Row, fields: readonly StructField[]): string {
    const texts = fields.flatMap(({ name, type }, index) => {
      const value = row[index] ?? null;
      if (value === null && this.#chance(2)) return [];
      const written = this.#oneOf(name, name.toLowerCase(), name[0] + name.slice(1).toLowerCase());
      return [`${this.#spaced(this.#text(written))}:${this.#spaced(this.#json(value, type))}`];
    });
    if (this.#chance(4)) texts.push(`"somethingElse":${this.#oneOf("1", "[{}]", '"x"', "null")}`);
    for (let index = texts.length - 1; index > 0; index--) {
      const other = this.#random.integer(index + 1);
      [texts[index], texts[other]] = [texts[other] ?? "", texts[index] ?? ""];
    }
    return `{${texts.length === 0 ? this.#space() : texts.join(",")}}`;
  }

  #json(value: SqlValue, type: SqlType): string {
    if (value === null) return "null";
    switch (type.kind) {
      case "VARCHAR":
        return this.#text(value as string);
      case "BYTES":
        return this.#text(formatSqlValue(value, type));
      case "BOOLEAN":
        return String(value);
      case "ARRAY":
        return `[${(value as Row).map((item) => this.#spaced(this.#json(item, type.items))).join(",")}]`;
      case "STRUCT":
        return this.#object(value as Row, type.fields);
      default: {
        const number = this.#number(value, type);
        if (this.#chance(6)) return `"${number}"`;
        // Some languages have no integers.
        return (type.kind === "INT" || type.kind === "BIGINT") && this.#chance(4) ? `${number}.0` : number;
      }
    }
  }

  /** JSON may escape any character, and some tools escape everything but ASCII. */
  #text(text: string): string {
    const escapes = this.#oneOf("none", "beyond ASCII", "some");
    const characters = Array.from({ length: text.length }, (_, index) => {
      const code = text.charCodeAt(index);
      const isEscaped = escapes === "some" ? this.#chance(4) : escapes === "beyond ASCII" && code > 126;
      if (isEscaped) return `\\u${this.#oneOf(hex(code), hex(code).toUpperCase())}`;
      if (text[index] === "/") return this.#oneOf("/", "\\/");
      return JSON.stringify(`${text[index]}`).length === 3 ? text[index] : JSON.stringify(text[index]).slice(1, -1);
    });
    return escapes === "none" ? JSON.stringify(text) : `"${characters.join("")}"`;
  }

  #number(value: SqlValue, type: SqlType): string {
    if (type.kind === "DECIMAL") return this.#decimal(formatDecimal(value as bigint, type.scale));
    return type.kind === "DOUBLE" ? this.#decimal(String(value)) : String(value);
  }

  /** 1.5, 1.50, 15e-1 and 0.15E+1 are the same number. */
  #decimal(text: string): string {
    const [, sign = "", whole = "0", fraction = ""] = /^(-?)(\d+)(?:\.(\d+))?$/.exec(text) ?? [];
    if (text !== `${sign}${whole}${fraction && `.${fraction}`}`) return text;
    const shortFraction = fraction.replace(/0+$/, "");
    const short = `${sign}${whole}${shortFraction && `.${shortFraction}`}`;
    const digits = (whole + fraction).replace(/^0+(?=\d)/, "");
    return this.#oneOf(
      text,
      short,
      fraction === "" ? `${text}.0` : `${text}0`,
      `${sign}${digits}${this.#oneOf("e", "E")}${-fraction.length}`,
      `${short}e${this.#oneOf("0", "+0", "-0")}`,
    );
  }

  #line(row: Row, columns: readonly FormatColumn[]): string {
    const fields = columns.map(({ type }, index) => {
      const value = row[index] ?? null;
      if (value === null) return "";
      const isText = type.kind === "VARCHAR" || type.kind === "BYTES";
      const text = isText ? formatSqlValue(value, type) : this.#number(value, type);
      const needsQuotes = isText && !/^[0-9A-Za-z]+$/.test(text);
      return needsQuotes || this.#chance(3) ? `"${text.replaceAll('"', '""')}"` : text;
    });
    return `${fields.join(",")}${this.#oneOf("", "\n", "\r\n")}`;
  }
}

function hex(code: number): string {
  return code.toString(16).padStart(4, "0");
}
