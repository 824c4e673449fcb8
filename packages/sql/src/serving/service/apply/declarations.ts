/** Checks the statements of a file for `samsa sql apply`, and sorts them by their dependencies. */

import { defaultSpelling } from "../../../common/parser/names.ts";
import type { Identifier } from "../../../common/parser/tree.ts";
import { StatementError } from "../../../common/statement-error.ts";
import { refusingAt } from "../../../language/postgresql/expressions/evaluation.ts";
import { allNodes } from "../../../language/postgresql/parser/nodes.ts";
import { applySetting, propertyNameOf } from "../../../language/statements/settings.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { checkedSetting } from "../sessions/session-settings.ts";
import type { AppliedChange } from "./changes.ts";
import { isRenameOrDrop } from "./declared-migrations.ts";

/** A statement with the settings at its place in the file. */
export interface InSession<Own extends Statement = Statement> {
  readonly statement: Own;
  readonly properties: Map<string, string>;
}

/** An index is apart, because it may lack a name. */
export type Create = Extract<Statement, { type: `create ${"connector" | "type" | "source" | "view" | "plain view"}` }>;

export const isCreate = (each: InSession): each is InSession<Create> => /^create (?!index)/.test(each.statement.type);

export function withType<Type extends Statement["type"]>(
  type: Type,
  all: readonly InSession[],
): InSession<Extract<Statement, { type: Type }>>[] {
  return all.filter((each): each is InSession<Extract<Statement, { type: Type }>> => each.statement.type === type);
}

/** Throws StatementError for a statement that would have an effect in each run. */
export function readDeclarations(
  statements: readonly Statement[],
  given: ReadonlyMap<string, string>,
  defaultDialect: string | undefined,
): InSession[] {
  const properties = new Map(given);
  const isDeclared = ({ name }: Identifier): boolean =>
    statements.some((each) => each.type === "create source" && each.name.name === name && each.columns.length > 0);
  const all = statements.flatMap((statement) => {
    if (statement.type === "set")
      refusingAt(statement, () => checkedSetting(propertyNameOf(statement), statement.value.value));
    applySetting(statement, properties, defaultDialect);
    if (statement.type === "set" || statement.type === "unset") return [];
    const own = { statement, properties: new Map(properties) };
    const isIdle =
      statement.type === "alter table"
        ? statement.changes.every(isRenameOrDrop) &&
          (statement.changes.length === 0 || isDeclared(statement.name)) &&
          !statement.properties &&
          !statement.constraints &&
          !statement.isRefresh
        : statement.type === "without effect";
    if (isCreate(own) || isIdle || statement.type === "import schema" || statement.type === "create index") return own;
    throw new StatementError(
      statement,
      "Only CREATE, IMPORT FOREIGN SCHEMA, SET, and RENAME or DROP COLUMN of a declared table can be applied. Change the CREATE instead, or run this with samsa psql.",
    );
  });
  inDependencyOrder(all.filter(isCreate));
  const indexes = withType("create index", all).flatMap(({ statement }) => statement.name ?? []);
  for (const [, second] of Map.groupBy(indexes, ({ name }) => name).values())
    if (second !== undefined) throw new StatementError(second, `${defaultSpelling(second.name)} is declared twice.`);
  return all;
}

export function changeOf(action: AppliedChange["action"], create: Create): AppliedChange {
  const kind =
    create.type === "create source" ? create.kind.toLowerCase() : create.type.replace(/create (?:plain )?/, "");
  const { name } = create.name;
  return { action, kind: kind as AppliedChange["kind"], name: kind === "connector" ? name : defaultSpelling(name) };
}

/** Streams, tables and views share their names. */
export const keyOf = ({ type, name }: Create): string =>
  `${type.endsWith(" view") ? "source" : type.replace("create ", "")} ${name.name}`;

/** Throws StatementError if a name is declared twice. The planner finds a cycle, which a WITH query can feign here. */
export function inDependencyOrder<Own extends InSession<Create>>(all: readonly Own[]): Own[] {
  const left = new Map<string, Own>();
  for (const each of all) {
    const { statement } = each;
    if (left.has(keyOf(statement)))
      throw new StatementError(statement.name, `${defaultSpelling(statement.name.name)} is declared twice.`);
    left.set(keyOf(statement), each);
  }
  const take = (key: string): Own[] => {
    const found = left.get(key);
    left.delete(key);
    return found ? [...namesReadBy(found.statement).flatMap((name) => take(`source ${name}`)), found] : [];
  };
  return [...[...left.keys()].filter((key) => key.startsWith("type ")), ...left.keys()].flatMap(take);
}

function namesReadBy(create: Create): string[] {
  if (create.type === "create view" || create.type === "create plain view")
    return allNodes(create.query).flatMap((node) => (node.type === "named" ? node.name.name : []));
  if (create.type !== "create source" || create.query === undefined) return [];
  return [create.query.from, ...create.query.joins.map(({ source }) => source)].map(({ name }) => name.name);
}
