/**
 * Details of one object, or of all streams or tables:
 *
 *     DESCRIBE name | STREAMS | TABLES [EXTENDED]
 *     DESCRIBE FUNCTION | CONNECTOR name
 */
import { printIdentifier, readIdentifierOrText } from "../../common/parser/names.ts";
import type { TokenReader } from "../../common/parser/token-reader.ts";
import type { Identifier, SyntaxNode, WithoutTextRange } from "../../common/parser/tree.ts";
import { readConnectorName } from "./connectors.ts";
import { readCatalogueName } from "./postgresql/parts.ts";

export interface DescribeStatement extends SyntaxNode {
  readonly type: "describe";
  readonly what: Identifier | "STREAMS" | "TABLES";
  readonly isExtended: boolean;
}

export interface DescribeFunctionOrConnector extends SyntaxNode {
  readonly type: "describe other";
  readonly kind: "FUNCTION" | "CONNECTOR";
  readonly name: Identifier;
}

/** Parses what follows DESCRIBE. */
export function readDescribe(reader: TokenReader): WithoutTextRange<DescribeStatement | DescribeFunctionOrConnector> {
  if (reader.takeWord("FUNCTION"))
    return { type: "describe other", kind: "FUNCTION", name: readIdentifierOrText(reader) };
  if (reader.takeWord("CONNECTOR"))
    return { type: "describe other", kind: "CONNECTOR", name: readConnectorName(reader) };
  const all = (["STREAMS", "TABLES"] as const).find((word) => reader.takeWord(word));
  const what = all ?? readCatalogueName(reader);
  return { type: "describe", what, isExtended: reader.takeWord("EXTENDED") };
}

export function printDescribe({ what, isExtended }: DescribeStatement): string {
  return `DESCRIBE ${typeof what === "string" ? what : printIdentifier(what)}${isExtended ? " EXTENDED" : ""}`;
}

export function printDescribeFunctionOrConnector({ kind, name }: DescribeFunctionOrConnector): string {
  return `DESCRIBE ${kind} ${printIdentifier(name)}`;
}
