/**
 * The description of an application: `samsa.sql`, a file of `samsa sql apply` with one source connector, whose name is
 * that of the application. `samsa.yaml` beside it is an optional file of `samsa apply`.
 */
import { messageOf } from "@samsa/env";
import { configOf } from "@samsa/sql/connector-config";
import { printTextLiteral } from "@samsa/sql/names";
import { parseStatements } from "@samsa/sql/statements";
import { StartError } from "../calling/start-error.ts";

export const descriptionFile = "samsa.sql";
export const topicsFile = "samsa.yaml";
/** It is not DATABASE_URL, which a deploy usually has with the login that runs the migrations. */
export const databaseVariable = "SAMSA_DATABASE_URL";

export type DescribedStatement = ReturnType<typeof parseStatements>[number];
type StatementOf<Type> = Extract<DescribedStatement, { readonly type: Type }>;

export interface Description {
  readonly text: string;
  readonly statements: readonly DescribedStatement[];
  /** That of the source. All topics, queues and sinks begin with it and a dot. */
  readonly name: string;
  readonly source: StatementOf<"create connector">;
  readonly sourceConfig: Readonly<Record<string, string>>;
  /** Of the source and the sinks, by their names, with the variables as they are written. */
  readonly connectorConfigs: ReadonlyMap<string, Readonly<Record<string, string>>>;
  readonly imports: readonly StatementOf<"import schema">[];
  readonly sinks: readonly string[];
}

/** Replaces a part of a description's text. */
export interface TextEdit {
  readonly at: { readonly start: number; readonly end: number };
  readonly text: string;
}

/** It is also part of the names of a role, a slot and a publication, which have at most 63 bytes. */
export const isApplicationName = (name: string): boolean => /^[a-z][a-z\d_]{0,39}$/.test(name);
export const applicationNameRule = "up to 40 lower-case letters, digits and underscores, beginning with a letter";

/** Throws `StartError`. */
export function parseDescription(text: string): Description {
  const refuse = (reason: string): never => {
    throw new StartError(`${descriptionFile}: ${reason}`);
  };
  let statements: DescribedStatement[];
  try {
    statements = parseStatements(text, { dialect: "postgresql" });
  } catch (error) {
    return refuse(messageOf(error));
  }
  const connectors = statements.filter((each) => each.type === "create connector");
  const [source, second] = connectors.filter(({ kind }) => kind === "SOURCE");
  if (source === undefined || second !== undefined)
    return refuse("It needs exactly one CREATE SOURCE CONNECTOR, for the application's database.");
  const { name } = source.name;
  if (!isApplicationName(name)) refuse(`The source has the application's name, which needs ${applicationNameRule}.`);
  const sourceConfig = configOf(source.properties);
  if ((sourceConfig["topic.prefix"] ?? name) !== name)
    refuse("The topics begin with the name of the source. Remove its topic.prefix.");
  const sinks = connectors.flatMap((each) => (each.kind === "SINK" ? each.name.name : []));
  const foreign = sinks.find((sink) => !sink.startsWith(`${name}.`));
  if (foreign !== undefined) refuse(`A sink's name begins with that of its application. Write "${name}.${foreign}".`);
  const imports = statements.filter((each) => each.type === "import schema");
  const connectorConfigs = new Map(connectors.map((each) => [each.name.name, configOf(each.properties)]));
  return { text, statements, name, source, sourceConfig, connectorConfigs, imports, sinks };
}

/** Returns the value of a variable, or undefined if it is not set. */
export type VariableLookup = (name: string) => string | undefined;

/** Replaces each `${env:NAME}`. Throws `StartError` if a variable is not set. */
export function withVariables(value: string, lookUp: VariableLookup): string {
  return value.replaceAll(/\$\{env:([^}]*)\}/g, (_, name: string) => {
    const found = lookUp(name);
    if (found) return found;
    throw new StartError(`${descriptionFile} needs the variable ${name}, which is not set.`);
  });
}

/** The edits that put the variables into the settings of connectors. Throws like `withVariables`. */
export function variableEdits(statements: readonly DescribedStatement[], lookUp: VariableLookup): TextEdit[] {
  return statements
    .flatMap((each) => (each.type === "create connector" ? each.properties : []))
    .flatMap(({ value }) =>
      value.type === "text" && value.value.includes("${env:")
        ? { at: value.at, text: printTextLiteral(withVariables(value.value, lookUp)) }
        : [],
    );
}

/** By the class of the connector. */
const skippingSettings = new Map<string | undefined, string>([["postgresql", "skip.unreadable.tables"]]);

/**
 * As in `samsa dev`, a table that the source cannot follow, such as one without a key, does not keep the source from being
 * created. The deploy still fails if the description needs that table.
 */
export function sourceDefaultEdits({ source, sourceConfig }: Description): TextEdit[] {
  const setting = skippingSettings.get(sourceConfig["connector.class"]);
  const start = source.properties[0]?.at.start;
  if (start === undefined || setting === undefined || setting in sourceConfig) return [];
  return [{ at: { start, end: start }, text: `"${setting}" = 'true', ` }];
}

/** The edits must not overlap. */
export function editText(text: string, edits: readonly TextEdit[]): string {
  return edits
    .toSorted((one, other) => other.at.start - one.at.start)
    .reduce((edited, { at, text: part }) => edited.slice(0, at.start) + part + edited.slice(at.end), text);
}
