/**
 * ksqlDB's TERMINATE CLUSTER: terminates all queries, drops all streams, tables and views, and deletes the listed topics
 * if queries have written them. The service itself keeps running, and is empty.
 */
import { checkedRe2Pattern, messageOf } from "@samsa/env";
import { RE2JS } from "re2js";
import { printIdentifier, printTextLiteral } from "../../../common/parser/names.ts";
import type { SqlEngine, StatementChangeListener } from "../engine.ts";
import type { Entity } from "../entities.ts";
import { StatementFailed } from "../statement-failed.ts";

/** `deletedTopics` has topic names, or regular expressions that match whole names. */
export async function terminateCluster(
  engine: Pick<SqlEngine, "execute">,
  deletedTopics: readonly string[],
  onChange?: StatementChangeListener,
): Promise<readonly Entity[]> {
  const isDeleted = deletedTopics.map(patternOf);
  const session = { properties: new Map<string, string>(), variables: new Map<string, string>() };
  const isListed = (topic: string): boolean => isDeleted.some((pattern) => pattern.matches(topic));
  const [shown, ...entities] = await engine.execute("SHOW VIEWS; SHOW QUERIES; SHOW STREAMS; SHOW TABLES;", session);
  const views = (shown?.["@type"] === "tables" && shown.tables) || [];
  const unlisted = views.map(({ topic }) => topic).filter((topic) => !isListed(topic));
  if (unlisted.length > 0)
    throw refusal(
      `A view's topic is deleted with it, so add these to deleteTopicList: ${unlisted.join(", ")}. Nothing was changed.`,
    );
  const written = new Set<string>();
  const drops: string[] = [];
  for (const entity of entities) {
    if (entity["@type"] === "queries")
      for (const { sinks } of entity.queries) for (const name of sinks) written.add(name);
    if (entity["@type"] !== "streams" && entity["@type"] !== "tables") continue;
    for (const { type, name, topic } of [...(entity.streams ?? []), ...(entity.tables ?? [])]) {
      const source = printIdentifier({ name });
      if (views.some((view) => view.name === name)) drops.push(`DROP MATERIALIZED VIEW ${source};`);
      else drops.push(`DROP ${type} ${source}${written.has(name) && isListed(topic) ? " DELETE TOPIC" : ""};`);
    }
  }
  return engine.execute(["TERMINATE ALL;", ...drops].join("\n"), session, onChange);
}

function patternOf(text: string): RE2JS {
  try {
    return RE2JS.compile(checkedRe2Pattern(text));
  } catch (error) {
    throw refusal(`${printTextLiteral(text)} is not a valid regular expression: ${messageOf(error)}`);
  }
}

const refusal = (reason: string): StatementFailed => new StatementFailed(reason, "TERMINATE CLUSTER;", []);
