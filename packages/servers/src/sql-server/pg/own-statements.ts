/** The statements that concern the connection, and not the engine. Pools send them before they reuse one. */
import type { PreparedStatement, StatementRun } from "@samsa/sql";
import { wordsOf } from "@samsa/sql/wire-formats";
import type { NamedObjects } from "./named-objects.ts";
import { PgError } from "./pg-error.ts";
import type { Portal } from "./portal.ts";
import type { Statement } from "./statement.ts";

/** Undefined for any other statement. An empty one has an empty tag. */
export function prepareOwnStatement(
  text: string,
  statements: NamedObjects<Statement>,
  portals: NamedObjects<Portal>,
): PreparedStatement | undefined {
  if (text === "") return commandOf("");
  if (!/^(?:deallocate|close)\b/i.test(text)) return undefined;
  const [verb, ...words] = wordsOf(text);
  const [name, further] = verb === "deallocate" && words[0] === "prepare" ? words.slice(1) : words;
  if (name === undefined || further !== undefined) throw new PgError("syntax_error", "Expected one name.");
  const [tag, objects] = verb === "close" ? ["CLOSE CURSOR", portals] : ["DEALLOCATE", statements];
  if (name === "all") return commandOf(`${tag} ALL`, () => objects.clear());
  return commandOf(tag, () => {
    objects.get(name);
    objects.delete(name);
  });
}

function commandOf(tag: string, effect?: () => void): PreparedStatement {
  // biome-ignore lint/correctness/useYield: The statement has no rows.
  async function* run(): StatementRun {
    effect?.();
    return tag;
  }
  return { parameterTypes: [], columns: undefined, run };
}
