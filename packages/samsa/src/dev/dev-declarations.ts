/** Runs what a description has besides its source and its import: views, indexes, sinks, and the topics of `samsa.yaml`. */
import type { Admin } from "@samsa/client";
import { isUserFacingError } from "@samsa/commands/calling";
import {
  applyDescription,
  type DescribedStatement,
  type Description,
  descriptionFile,
  dropSink,
  editText,
  planTopics,
  readTopicsFile,
  sendTopicChanges,
  type TextEdit,
  type VariableLookup,
  variableEdits,
} from "@samsa/commands/deploy";
import { defaultSpelling, postgresqlSession, printIdentifier, type SqlRestClient } from "@samsa/commands/sql-service";
import { findDeployRefusals } from "./deploy-refusals.ts";
import type { DevOutput } from "./dev-output.ts";

interface DeclarationsOptions {
  readonly sql: SqlRestClient;
  readonly admin: Admin;
  /** The name that the source has here. */
  readonly connector: string;
  readonly lookUp: VariableLookup;
  readonly output: DevOutput;
  readonly signal: AbortSignal;
}

/** A sink's target can come up later, without a change of a file or a table. */
const retryMs = 10_000;

/** The statements of the import, for the connector of this session. */
export function importStatementsOf({ text, imports }: Description, connector: string): string {
  return imports
    .map(
      ({ at, connector: { at: own } }) =>
        `${text.slice(at.start, own.start)}${connector}${text.slice(own.end, at.end)};`,
    )
    .join("\n");
}

export class DevDeclarations {
  readonly #options: DeclarationsOptions;
  /** What the last attempt has depended on, and when it is repeated although none of that has changed. */
  #last: { readonly inputs: readonly unknown[]; readonly repeatAtMs: number } = { inputs: [], repeatAtMs: 0 };
  /** The statements of the last version that was applied. Objects that the developer has created by hand stay. */
  #applied: readonly DescribedStatement[] = [];

  constructor(options: DeclarationsOptions) {
    this.#options = options;
  }

  /** `catalog` is another value after each change of the database's tables. A failure is a warning. */
  async update(description: Description, catalog: unknown): Promise<void> {
    const topics = readTopicsFile();
    const inputs = [description, topics, catalog];
    if (inputs.every((each, at) => each === this.#last.inputs[at]) && performance.now() < this.#last.repeatAtMs) return;
    const warnings = await findDeployRefusals(description);
    let repeatAtMs = Number.POSITIVE_INFINITY;
    try {
      if (topics !== undefined) await this.#applyTopics(topics);
      await this.#applyStatements(description, warnings);
    } catch (error) {
      if (!isUserFacingError(error)) throw error;
      this.#options.signal.throwIfAborted();
      warnings.push(error.message);
      repeatAtMs = performance.now() + retryMs;
    }
    this.#last = { inputs, repeatAtMs };
    this.#options.output.setWarnings("declarations", warnings);
  }

  /** The node has no logins, so ACLs and quotas do not apply. */
  async #applyTopics(text: string): Promise<void> {
    const { admin, output } = this.#options;
    const { changes } = await planTopics(admin, text, false);
    await sendTopicChanges(admin, changes);
    for (const { action, name } of changes) output.print("applied", `${action} topic ${name}`);
  }

  async #applyStatements(description: Description, warnings: string[]): Promise<void> {
    const { sql, connector, output } = this.#options;
    const { text, statements, source, imports } = description;
    const own = statements.filter((each) => each !== source && each.type !== "import schema" && each.type !== "set");
    if (own.length > 0) {
      const ksql = editText(text, [
        blank(text, source),
        ...imports.map((each) => ({ at: each.connector.at, text: connector })),
        ...own.flatMap((each) => this.#editsOfSink(each, text, warnings)),
      ]);
      // The import has printed its own warnings.
      for await (const event of applyDescription(sql, { ksql }))
        if ("change" in event)
          output.print("applied", `${event.change.action} ${event.change.kind} ${event.change.name}`);
    }
    for (const earlier of this.#applied.toReversed()) await this.#dropIfRemoved(earlier, own);
    this.#applied = own;
  }

  /** A sink with a fixed address would write the rows of development into a system of production. */
  #editsOfSink(statement: DescribedStatement, text: string, warnings: string[]): TextEdit[] {
    if (statement.type !== "create connector") return [];
    const skip = (reason: string): TextEdit[] => {
      warnings.push(`The sink ${statement.name.name} does not run here. ${reason}`);
      return [blank(text, statement)];
    };
    const url = statement.properties.find(({ name }) => name.name.toLowerCase() === "url")?.value;
    if (url?.type !== "text" || !url.value.startsWith("${env:"))
      return skip(`Only a url that begins with a variable can differ from that of production in ${descriptionFile}.`);
    try {
      return variableEdits([statement], this.#options.lookUp);
    } catch (error) {
      if (!isUserFacingError(error)) throw error;
      return skip(error.message);
    }
  }

  async #dropIfRemoved(earlier: DescribedStatement, statements: readonly DescribedStatement[]): Promise<void> {
    const { sql, output, signal } = this.#options;
    if (earlier.type !== "create view" && earlier.type !== "create plain view" && earlier.type !== "create connector")
      return;
    const { name } = earlier.name;
    if (statements.some((each) => each.type === earlier.type && each.name.name === name)) return;
    if (earlier.type === "create connector") {
      await dropSink(sql, name);
      return output.print("applied", `drop connector ${name}`);
    }
    const kind = earlier.type === "create view" ? "MATERIALIZED VIEW" : "VIEW";
    await sql.execute(`DROP ${kind} IF EXISTS ${printIdentifier({ name })};`, postgresqlSession, signal);
    output.print("applied", `drop view ${defaultSpelling(name)}`);
  }
}

/** The lines stay, because errors name them. */
const blank = (text: string, { at }: DescribedStatement): TextEdit => ({
  at,
  text: text.slice(at.start, at.end).replaceAll(/[^\n]/g, ""),
});
