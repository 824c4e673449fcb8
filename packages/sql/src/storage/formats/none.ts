/** NONE: there is no key, or it is ignored. */
import type { FormatColumn, RowFormat } from "./row-format.ts";

export function noneFormat(columns: readonly FormatColumn[]): RowFormat {
  if (columns.length > 0) {
    const names = columns.map(({ name }) => `\`${name}\``).join(", ");
    throw new Error(`The format NONE does not allow columns. Remove ${names}, or choose another format.`);
  }
  return {
    decode() {},
    encode: () => null,
  };
}
