/**
 * Most producers write a text key without JSON's quotes: `alice` and not `"alice"`. A stream or table of the dialect
 * `postgresql` reads both forms, by adding the quotes before the key is decoded as JSON.
 */

import { trimIfValidJson } from "../../common/values/json-parts.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { hasWrappedColumns } from "../../storage/formats/create-format.ts";

const quote = 0x22;

/** The returned function gives a key its quotes. Undefined unless the source has one text as its key, in JSON. */
export function createKeyQuoter(source: DataSource): ((key: Buffer) => Buffer) | undefined {
  const { declaration, keyFormat, envelope } = source;
  const keys = columnsWithRole(source, "key");
  const type = keys[0]?.type;
  if (declaration === undefined || envelope !== undefined || keyFormat.name !== "JSON") return undefined;
  if (type?.kind !== "VARCHAR" || type.variant?.startsWith("json") || hasWrappedColumns(keyFormat, keys, "key"))
    return undefined;
  return (key) => {
    // A binary key, as with a schema's id, is no text.
    if ((key[0] === quote && key.at(-1) === quote) || key.includes(0)) return key;
    const text = key.toString();
    return isJsonForm(text) || !key.equals(Buffer.from(text)) ? key : Buffer.from(JSON.stringify(text));
  };
}

/** A number is plain text, so that `1.50` stays as it is. */
function isJsonForm(text: string): boolean {
  return /^\s*(?:["[{]|null\s*$)/.test(text) && trimIfValidJson(text) !== undefined;
}
