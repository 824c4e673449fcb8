/** `samsa schemas`: the schemas in a registry, Samsa's or any other with Confluent's API. */

import { createRealWorld, messageOf, silentLogger } from "@samsa/env";
import { RegistryApi, RegistryError, resolveRegistryOptions } from "@samsa/registry/api";
import { type Command, InvalidArgumentError, Option } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireArgument } from "../cluster-command/actions.ts";
import { collectRepeatedOption, parseWholeNumber } from "../cluster-command/connection.ts";
import {
  addServerOptions,
  findServer,
  registryOptionsForServer,
  type ServerOptions,
  type ServerUrlAndLogin,
  sidecarServerKinds,
} from "../servers/find-server.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { readSchemaFile, type SchemaTypeName, schemaTypes } from "./schema-file.ts";

interface SchemasOptions extends ServerOptions {
  readonly registry?: string;
  readonly version?: string;
  readonly type?: SchemaTypeName;
  readonly reference?: readonly string[];
  readonly normalize?: true;
  readonly deleted?: true;
  readonly permanent?: true;
  readonly yes?: true;
  readonly json?: true;
  readonly timeout: number;
}

interface StoredSchema {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schemaType?: string;
  readonly schema: string;
}

const actions = ["list", "show", "register", "check", "level", "delete"] as const;
const levels = ["NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"];
/** Instead of a level: removes the subject's own, so that the global one applies. */
const noLevel = "DEFAULT";
const defaultTimeoutMs = 30_000;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  addServerOptions(command, sidecarServerKinds.registry)
    .option("--registry <url>", "the address of the registry; by default that of the cluster")
    .option("--version <number>", "show, check, delete: this version of the subject, or latest", versionNumber)
    .addOption(
      new Option("--type <type>", "register, check: the type of the schema; by default from the file name")
        .choices(schemaTypes)
        .argParser(schemaType),
    )
    .option(
      "--reference <name=subject:version>",
      "register, check: a schema that this one refers to; may be repeated",
      collectRepeatedOption,
    )
    .option("--normalize", "register, check: normalize the schema, so that insignificant order is ignored")
    .option("--deleted", "list, show: include deleted schemas")
    .option("--permanent", "delete: delete permanently; records with the schema can no longer be decoded")
    .option("--yes", "delete: do not prompt for confirmation")
    .addOption(new Option("-p, --password <password>").hideHelp())
    .option("--json", "print JSON")
    .option("--timeout <ms>", "the request timeout", parseWholeNumber, defaultTimeoutMs);
  command.action(async (words: readonly string[], options: SchemasOptions) => {
    const { action = "list", names } = parseAction(command, actions, words);
    await using found = await findServer(options.registry, {
      kind: sidecarServerKinds.registry,
      options,
      terminal,
      urlOption: "--registry",
    });
    const registry = registryAt(found, options);
    await run[action]({ terminal, options, names, registry });
  });
}

/** Throws `InvalidArgumentError`. */
function schemaType(text: string): SchemaTypeName {
  const type = schemaTypes.find((each) => each === text.toUpperCase());
  if (type === undefined) throw new InvalidArgumentError(`Allowed choices are ${schemaTypes.join(", ")}.`);
  return type;
}

/** Throws `InvalidArgumentError`. */
function versionNumber(text: string): string {
  if (!/^(latest|\d+)$/.test(text)) throw new InvalidArgumentError("Expected a version number or latest.");
  return text;
}

interface ActionContext {
  readonly terminal: Terminal;
  readonly options: SchemasOptions;
  readonly names: readonly string[];
  readonly registry: RegistryRequester;
}

/** Rejects with `StartError` if the registry refuses. */
type RegistryRequester = <ResponseBody>(method: Method, path: string, body?: object) => Promise<ResponseBody>;
type Method = "GET" | "POST" | "PUT" | "DELETE";

function registryAt(found: ServerUrlAndLogin, options: SchemasOptions): RegistryRequester {
  const failed = (error: unknown): never => {
    const message = messageOf(error);
    const hint =
      RegistryError.is(error) && error.code === 401 && found.user === undefined ? " Use --user NAME to log in." : "";
    throw new StartError(`${message.replace(/^new Registry: url/, "--registry")}${hint}`, { cause: error });
  };
  try {
    const settings = resolveRegistryOptions(registryOptionsForServer(found), silentLogger);
    const api = new RegistryApi(createRealWorld({ logger: silentLogger }), silentLogger, settings);
    // A user sees the first failure at once, and can retry.
    const retry = { forMs: 0, requestMs: options.timeout };
    return <ResponseBody>(method: Method, path: string, body?: object) =>
      api.request(method, path, retry, body).catch(failed) as Promise<ResponseBody>;
  } catch (error) {
    return failed(error);
  }
}

const run: Readonly<Record<(typeof actions)[number], (context: ActionContext) => Promise<void>>> = {
  async list({ terminal, options, names, registry }) {
    const deleted = options.deleted === true ? "&deleted=true" : "";
    const all = await registry<readonly StoredSchema[]>("GET", `/schemas?latestOnly=true${deleted}`);
    const shown = names.length === 0 ? all : all.filter(({ subject }) => names.includes(subject));
    const rows = shown.map(({ subject, version, id, schemaType = "AVRO" }) => ({ subject, version, id, schemaType }));
    printResult(terminal, options, rows, () =>
      formatTable(rows, {
        SUBJECT: ({ subject }) => subject,
        VERSION: ({ version }) => version,
        ID: ({ id }) => id,
        TYPE: ({ schemaType }) => schemaType,
      }),
    );
  },

  async show({ terminal, options, names: [name], registry }) {
    const path = versionPath(requireArgument(name, "samsa schemas show SUBJECT"), options.version ?? "latest");
    const stored = await registry<StoredSchema>("GET", `${path}${options.deleted === true ? "?deleted=true" : ""}`);
    printResult(terminal, options, stored, () => `${readable(stored.schema)}\n`);
  },

  async register({ terminal, options, names: [name, file], registry }) {
    const subject = requireArgument(name, "samsa schemas register SUBJECT FILE");
    const body = bodyOf(requireArgument(file, "samsa schemas register SUBJECT FILE"), options);
    const path = `${subjectPath(subject)}/versions${normalizing(options)}`;
    const { id } = await registry<{ readonly id: number }>("POST", path, body);
    const found = await registry<StoredSchema>("POST", `${subjectPath(subject)}${normalizing(options)}`, body);
    const registered = { subject, version: found.version, id };
    printResult(terminal, options, registered, () => `${subject} version ${found.version}, id ${id}\n`);
  },

  async check({ terminal, options, names: [name, file], registry }) {
    const subject = requireArgument(name, "samsa schemas check SUBJECT FILE");
    const body = bodyOf(requireArgument(file, "samsa schemas check SUBJECT FILE"), options);
    const version = options.version === undefined ? "" : `/${encodeURIComponent(options.version)}`;
    const path = `/compatibility${subjectPath(subject)}/versions${version}?verbose=true${options.normalize ? "&normalize=true" : ""}`;
    const response = await registry<CompatibilityResponse>("POST", path, body);
    const { is_compatible: isCompatible, messages = [] } = response;
    printResult(terminal, options, response, () => (isCompatible ? `${subject} accepts this schema.\n` : ""));
    if (isCompatible) return;
    terminal.writeError(`${subject} does not accept this schema:`);
    for (const message of messages) terminal.writeError(`  ${message}`);
  },

  async level({ terminal, options, names: [first, second], registry }) {
    const isForAll = first === undefined || isLevel(first);
    const path = isForAll ? "/config" : `/config/${encodeURIComponent(first)}`;
    const requested = (isForAll ? first : second)?.toUpperCase();
    const subject = isForAll || requested !== undefined ? "" : first;
    const similar = findMostSimilarName(subject.toUpperCase(), levels);
    if (similar !== undefined && !(await registry<readonly string[]>("GET", "/subjects")).includes(subject))
      throw new StartError(`${subject} is neither a subject nor a compatibility level; did you mean ${similar}?`);
    if (requested !== undefined && !isLevel(requested))
      throw new StartError(
        `${requested} is not a compatibility level; expected one of: ${levels.join(", ")}, ${noLevel}`,
      );
    if (requested === noLevel) await registry("DELETE", path);
    else if (requested !== undefined) await registry("PUT", path, { compatibility: requested });
    const { compatibilityLevel } = await registry<{ readonly compatibilityLevel: string }>(
      "GET",
      `${path}?defaultToGlobal=true`,
    );
    printResult(terminal, options, { compatibilityLevel }, () => `${compatibilityLevel}\n`);
  },

  async delete({ terminal, options, names: [name], registry }) {
    const subject = requireArgument(name, "samsa schemas delete SUBJECT");
    const { version } = options;
    const what = version === undefined ? `all versions of ${subject}` : `version ${version} of ${subject}`;
    const isPermanent = options.permanent === true;
    const prompt = `Delete ${what} permanently? Records with these schemas can no longer be decoded.`;
    if (isPermanent && options.yes !== true && !(await promptForConfirmation(terminal, prompt)))
      throw new StartError(`Nothing was deleted. --yes deletes ${what} without confirmation.`);
    const path = version === undefined ? subjectPath(subject) : versionPath(subject, version);
    const exists = !isPermanent || (await hasValid(registry, subject, version));
    const softly = exists ? await registry<unknown>("DELETE", path) : undefined;
    const deleted = isPermanent ? await registry<unknown>("DELETE", `${path}?permanent=true`) : softly;
    const versions = [deleted].flat();
    const text = () => `Deleted ${versions.map((each) => `${subject} version ${each}`).join(", ")}.\n`;
    printResult(terminal, options, { subject, versions }, text);
  },
};

interface CompatibilityResponse {
  readonly is_compatible: boolean;
  readonly messages?: readonly string[];
}

/** A permanent deletion comes after a soft one, which may have been long ago. */
async function hasValid(registry: RegistryRequester, subject: string, version: string | undefined): Promise<boolean> {
  const all = await registry<readonly StoredSchema[]>("GET", "/schemas");
  return all.some((each) => each.subject === subject && (version === undefined || String(each.version) === version));
}

function subjectPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}

function versionPath(subject: string, version: string): string {
  return `${subjectPath(subject)}/versions/${encodeURIComponent(version)}`;
}

function normalizing({ normalize }: SchemasOptions): string {
  return normalize === true ? "?normalize=true" : "";
}

function isLevel(word: string): boolean {
  return [...levels, noLevel].includes(word.toUpperCase());
}

function bodyOf(file: string, { type, reference = [] }: SchemasOptions) {
  const { schema, schemaType } = readSchemaFile(file, type);
  const references = reference.map((text) => {
    const [, name, subject, version] = /^([^=]+)=(.+):(\d+)$/.exec(text) ?? [];
    if (name === undefined || subject === undefined)
      throw new StartError(`--reference ${text} is not of the form name=subject:version.`);
    return { name, subject, version: Number(version) };
  });
  // Older registries do not know the type AVRO by name.
  return { schema, ...(schemaType === "AVRO" ? {} : { schemaType }), ...(references.length > 0 && { references }) };
}

/** JSON is stored in one line. Its numbers may have more digits than JavaScript keeps, and then it stays as it is. */
function readable(schema: string): string {
  if (!schema.startsWith("{") && !schema.startsWith("[")) return schema.trimEnd();
  const value: unknown = JSON.parse(schema);
  return JSON.stringify(value) === schema ? JSON.stringify(value, undefined, 2) : schema;
}
