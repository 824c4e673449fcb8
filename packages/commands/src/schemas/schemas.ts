/** `samsa schemas`: the schemas in a registry, Samsa's or any other with Confluent's API. */

import { createRealWorld, messageOf, silentLogger } from "@samsa/env";
import { RegistryApi, RegistryError, resolveRegistryOptions } from "@samsa/registry/api";
import { type Command, InvalidArgumentError, Option } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { defineActions, option } from "../cluster-command/actions.ts";
import { collectRepeatedOption, parseWholeNumber } from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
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

interface SchemasOptions extends ServerOptions, DryRunOptions {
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

const levels = ["NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"];
/** Instead of a level: removes the subject's own, so that the global one applies. */
const noLevel = "DEFAULT";
const defaultTimeoutMs = 30_000;

export function defineCommand(command: Command, terminal: Terminal): void {
  const onRegistry =
    (work: (context: ActionContext) => Promise<void>) =>
    async (names: readonly string[], options: SchemasOptions): Promise<void> => {
      await using found = await findServer(options.registry, {
        kind: sidecarServerKinds.registry,
        options,
        terminal,
        urlOption: "--registry",
      });
      await work({ terminal, options, names, registry: registryAt(found, options) });
    };
  const subject = { "<subject>": "the subject, such as orders-value" };
  const subjectAndFile = { ...subject, "<file>": "a file with the schema" };
  const version = option("--version <number>", "this version of the subject, or latest", versionNumber);
  const deleted = option("--deleted", "include deleted schemas");
  const ofFile = [
    new Option("--type <type>", "the type of the schema; by default from the file name")
      .choices(schemaTypes)
      .argParser(schemaType),
    option(
      "--reference <name=subject:version>",
      "a schema that this one refers to; may be repeated",
      collectRepeatedOption,
    ),
    option("--normalize", "normalize the schema, so that insignificant order is ignored"),
  ];
  addServerOptions(command, sidecarServerKinds.registry)
    .option("--registry <url>", "the address of the registry; by default that of the cluster")
    .addOption(new Option("-p, --password <password>").hideHelp())
    .option("--json", "print JSON")
    .option("--timeout <ms>", "the request timeout", parseWholeNumber, defaultTimeoutMs);
  defineActions<SchemasOptions>(command, {
    withoutAction: { options: [deleted], example: "samsa schemas", run: onRegistry(run.list) },
    actions: {
      list: {
        description: "show the latest version of subjects",
        arguments: { "[subjects...]": "by default all" },
        options: [deleted],
        example: "samsa schemas list",
        run: onRegistry(run.list),
      },
      register: {
        description: "add a schema as the next version of a subject",
        arguments: subjectAndFile,
        options: ofFile,
        example: "samsa schemas register orders-value order.avsc",
        changes: true,
        tolerates: ["--deleted", "--permanent"],
        hints: { "--dry-run": "Use samsa schemas check." },
        run: onRegistry(run.register),
      },
      show: {
        description: "print a schema",
        arguments: subject,
        options: [version, deleted],
        example: "samsa schemas show orders-value --version 1",
        run: onRegistry(run.show),
      },
      check: {
        description: "check whether a subject accepts a schema; exit code 1 if not",
        arguments: subjectAndFile,
        options: [version, ...ofFile],
        example: "samsa schemas check orders-value order.avsc",
        run: onRegistry(run.check),
      },
      level: {
        description: "show or set the compatibility level",
        arguments: {
          "[subject]": "without it, the level of the whole registry",
          "[level]": [...levels, noLevel].join(", "),
        },
        example: "samsa schemas level orders-value FULL",
        changes: (_, names) => names.some(isLevel),
        tolerates: ["--deleted", "--permanent", "--type", "--reference"],
        run: onRegistry(run.level),
      },
      delete: {
        description: "delete a subject, or one of its versions",
        arguments: subject,
        options: [
          version,
          option("--permanent", "delete permanently; records with the schema can no longer be decoded"),
          option("--yes", "do not prompt for confirmation"),
          dryRunOption(),
        ],
        example: "samsa schemas delete orders-value --version 1",
        changes: true,
        tolerates: ["--type", "--reference", "--normalize"],
        run: onRegistry(run.delete),
      },
    },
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
    const settings = resolveRegistryOptions(registryOptionsForServer(found));
    const api = new RegistryApi(createRealWorld({ logger: silentLogger }), silentLogger, settings);
    // A user sees the first failure at once, and can retry.
    const retry = { forMs: 0, requestMs: options.timeout };
    return <ResponseBody>(method: Method, path: string, body?: object) =>
      api.request(method, path, retry, body).catch(failed) as Promise<ResponseBody>;
  } catch (error) {
    return failed(error);
  }
}

const run = {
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

  async show({ terminal, options, names: [subject = ""], registry }) {
    const path = versionPath(subject, options.version ?? "latest");
    const stored = await registry<StoredSchema>("GET", `${path}${options.deleted === true ? "?deleted=true" : ""}`);
    printResult(terminal, options, stored, () => `${readable(stored.schema)}\n`);
  },

  async register({ terminal, options, names: [subject = "", file = ""], registry }) {
    const body = bodyOf(file, options);
    const path = `${subjectPath(subject)}/versions${normalizing(options)}`;
    const { id } = await registry<{ readonly id: number }>("POST", path, body);
    const found = await registry<StoredSchema>("POST", `${subjectPath(subject)}${normalizing(options)}`, body);
    const registered = { subject, version: found.version, id };
    printResult(terminal, options, registered, () => `${subject} version ${found.version}, id ${id}\n`);
  },

  async check({ terminal, options, names: [subject = "", file = ""], registry }) {
    const body = bodyOf(file, options);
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
    if (isForAll && second !== undefined)
      throw new StartError(`The subject comes first: samsa schemas level ${second} ${first}`);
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

  async delete({ terminal, options, names: [subject = ""], registry }) {
    const { version } = options;
    const what = version === undefined ? `all versions of ${subject}` : `version ${version} of ${subject}`;
    const isPermanent = options.permanent === true;
    if (options.dryRun) {
      const query = isPermanent ? "?deleted=true" : "";
      const versions =
        version === undefined
          ? await registry<readonly number[]>("GET", `${subjectPath(subject)}/versions${query}`)
          : [(await registry<StoredSchema>("GET", versionPath(subject, version) + query)).version];
      const changes = versions.map((each) => `delete ${subject} version ${each}${isPermanent ? " permanently" : ""}`);
      return printDryRun(terminal, options, { subject, versions }, changes);
    }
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
} satisfies Record<string, (context: ActionContext) => Promise<void>>;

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
