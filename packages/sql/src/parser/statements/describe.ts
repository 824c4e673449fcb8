/**
 * Details of one object, or of all streams or tables:
 *
 *     DESCRIBE name | STREAMS | TABLES [EXTENDED]
 *     DESCRIBE FUNCTION | CONNECTOR name
 */
import { printName, readNameOrText } from "../names.ts";
import type { TokenReader } from "../token-reader.ts";
import type { Name, Node, WithoutRange } from "../tree.ts";

export interface Describe extends Node {
  readonly type: "describe";
  readonly what: Name | "STREAMS" | "TABLES";
  readonly isExtended: boolean;
}

export interface DescribeFunctionOrConnector extends Node {
  readonly type: "describe other";
  readonly kind: "FUNCTION" | "CONNECTOR";
  readonly name: Name;
}

/** Parses what follows DESCRIBE. */
export function readDescribe(reader: TokenReader): WithoutRange<Describe | DescribeFunctionOrConnector> {
  for (const kind of ["FUNCTION", "CONNECTOR"] as const) {
    if (reader.takeWord(kind)) return { type: "describe other", kind, name: readNameOrText(reader) };
  }
  const all = (["STREAMS", "TABLES"] as const).find((word) => reader.takeWord(word));
  const what = all ?? reader.readName();
  return { type: "describe", what, isExtended: reader.takeWord("EXTENDED") };
}

export function printDescribe({ what, isExtended }: Describe): string {
  return `DESCRIBE ${typeof what === "string" ? what : printName(what)}${isExtended ? " EXTENDED" : ""}`;
}

export function printDescribeFunctionOrConnector({ kind, name }: DescribeFunctionOrConnector): string {
  return `DESCRIBE ${kind} ${printName(name)}`;
}
