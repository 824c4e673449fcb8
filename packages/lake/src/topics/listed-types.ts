/** The types of `--columns`, which are in the topic's setting `samsa.table.columns`. */
import { parseColumns } from "@samsa/values";
import type { FieldTypes } from "../columns/decoded-record.ts";
import { LakeError } from "../lake-error.ts";

/** Throws `LakeError` if the text is invalid, which `samsa configs alter` does not check. */
export function listedTypes(text: string): FieldTypes {
  try {
    return new Map(text.trim() === "" ? [] : parseColumns(text).fields.map(({ name, type }) => [name, type]));
  } catch (error) {
    const reason = Error.isError(error) ? error.message : String(error);
    throw new LakeError("waiting", `The topic's setting samsa.table.columns is invalid: ${reason}`, { cause: error });
  }
}
