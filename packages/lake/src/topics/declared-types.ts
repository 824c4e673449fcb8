/** The types of `--columns`, which are in the topic's setting `samsa.table.columns`. */
import { messageOf } from "@samsa/env";
import { parseColumnList } from "@samsa/values";
import type { FieldTypes } from "../columns/decoded-record.ts";
import { LakeError } from "../lake-error.ts";

/** Throws `LakeError` if the text is invalid, which `samsa configs alter` does not check. */
export function parseDeclaredTypes(text: string): FieldTypes {
  try {
    return new Map(text.trim() === "" ? [] : parseColumnList(text).fields.map(({ name, type }) => [name, type]));
  } catch (error) {
    const reason = messageOf(error);
    throw new LakeError("waiting", `The topic's setting samsa.table.columns is invalid: ${reason}`, { cause: error });
  }
}
