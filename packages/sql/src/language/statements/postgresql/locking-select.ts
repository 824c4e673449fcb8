/** Parses `SELECT … FOR [NO KEY] UPDATE [OF table]`. The result is a write's node, because writes take the locks. */

import type { TokenReader } from "../../../common/parser/token-reader.ts";
import { readLimits, readQuery } from "../../postgresql/parser/query.ts";
import { refuseUnsupported } from "../../postgresql/parser/words.ts";
import type { WriteRows } from "./write-rows.ts";

/** The reader is at the beginning of a query. */
export function isLockingSelect(reader: TokenReader): boolean {
  for (let ahead = 0, depth = 0; reader.peek(ahead).kind !== "end" && reader.symbolAhead(ahead) !== ";"; ahead++) {
    if (reader.symbolAhead(ahead) === "(") depth++;
    else if (reader.symbolAhead(ahead) === ")") depth--;
    else if (depth === 0 && reader.wordAhead(ahead) === "FOR" && ["UPDATE", "NO"].includes(reader.wordAhead(ahead + 1)))
      return true;
  }
  return false;
}

export function readLockingSelect(reader: TokenReader): WriteRows {
  const { start } = reader.next;
  const [parts, text] = reader.withText(() => {
    const query = readQuery(reader, { allowsLock: true });
    const { body } = query;
    const isPlain = body.type === "select" && !body.distinct && body.groupBy.length === 0 && !body.having;
    const isCommonTable = (name: string): boolean => query.with.some(({ alias }) => alias.name.name === name);
    if (!isPlain || body.from?.type !== "named" || isCommonTable(body.from.name.name))
      return reader.refuse(
        "FOR UPDATE is only supported for the rows of one table, without a join, DISTINCT or GROUP BY. Use a subquery for other tables",
        undefined,
        "feature_not_supported",
      );
    const into = body.from.name;
    const alias = body.from.alias?.name ?? into;
    reader.expectWord("FOR");
    const locksKeys = !reader.takePhrase("NO KEY");
    reader.expectWord("UPDATE");
    const locked = reader.takePhrase("OF") ? reader.readLabel() : alias;
    if (locked.name !== alias.name)
      reader.refuse(`FROM has no table ${locked.token}`, locked.at.start, "undefined_table");
    refuseUnsupported(reader, ["NOWAIT", "SKIP LOCKED"]);
    const limits = (query.limit ?? query.offset) === undefined ? readLimits(reader) : {};
    return { into, alias, action: { command: "SELECT", query: { ...query, ...limits, body }, locksKeys } as const };
  });
  return { type: "write rows", ...parts, with: [], returning: undefined, text, at: reader.since(start) };
}
