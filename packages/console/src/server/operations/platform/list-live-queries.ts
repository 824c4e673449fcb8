/** The live queries of applications that match a search, those with findings first. They have no values. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { previewLabel, requireSqlServer, type SqlLiveQueries } from "../../sql-server.ts";

type Statement = SqlLiveQueries["queries"][number];

const statementsMax = 100;

export const listLiveQueries = defineApiOperation({
  access: "read",
  input: Type.Object({ find: Type.Optional(Type.String()) }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { find = "" }) {
    const { queries: all, missingServers } = await requireSqlServer(context).liveQueries();
    const queries = all.filter(({ names }) => !names.includes(previewLabel));
    const words = find.toLowerCase().split(/\s+/).filter(Boolean);
    const has = (texts: readonly string[]): boolean =>
      words.every((word) => texts.join(" ").toLowerCase().includes(word));
    const found = queries.filter(({ names, text, sources }) =>
      has([...names, text, ...sources.map(({ name }) => name)]),
    );
    // A query is often named after a table that others read too.
    const rankOf = ({ names, state, findings }: Statement): number =>
      4 * Number(!has(names)) + 2 * Number(state === "closed") + Number(findings.length === 0);
    const titleOf = ({ names, text, server }: Statement): string => `${names[0] ?? "\uffff"} ${text} ${server}`;
    const byRank = (one: Statement, other: Statement): number => rankOf(one) - rankOf(other);
    // The limit keeps the costliest. An order by cost would move them with each refresh.
    const statements = found
      .sort(byRank)
      .slice(0, statementsMax)
      .sort((one, other) => byRank(one, other) || (titleOf(one) < titleOf(other) ? -1 : 1));
    return { statements, found: found.length, total: queries.length, missingServers };
  },
});
