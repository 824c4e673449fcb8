/** Generates the tables of error codes, API keys and configuration keys. */
import { type MessageSchema, readProtocolJsonLinesFile } from "./schema.ts";

interface ErrorFacts {
  readonly code: number;
  readonly name: string;
  readonly retriable: boolean;
}

interface ApiFacts {
  readonly key: number;
  readonly name: string;
}

interface ConfigFacts {
  readonly scope: string;
}

const header = (file: string): string => `// Generated from facts/${file} by packages/protocol/generator; do not edit.`;

/** Returns an object literal with unquoted keys, as the formatter requires. */
function literal(value: object): string {
  const entries = Object.entries(value).map(([key, each]) => `${key}: ${JSON.stringify(each)}`);
  return `{ ${entries.join(", ")} }`;
}

export function generateErrorsFile(): string {
  const facts = readProtocolJsonLinesFile<ErrorFacts>("errors");
  return [
    header("errors.jsonl"),
    "",
    "/** The number of each error, as it goes over the wire. */",
    "export const errorCode = {",
    ...facts.map(({ name, code }) => `  ${name}: ${code},`),
    "} as const;",
    "",
    "export type ErrorName = keyof typeof errorCode;",
    "",
    "export interface ErrorCode {",
    "  readonly code: number;",
    "  readonly name: ErrorName;",
    "  /** Whether the same request may succeed if it is retried. */",
    "  readonly retriable: boolean;",
    "}",
    "",
    "const retriableNames: ReadonlySet<string> = new Set([",
    ...facts.filter(({ retriable }) => retriable).map(({ name }) => `  "${name}",`),
    "]);",
    "",
    "export const errors: { readonly [Name in ErrorName]: ErrorCode } = Object.fromEntries(",
    "  Object.entries(errorCode).map(([name, code]) => [name, { code, name, retriable: retriableNames.has(name) }]),",
    ") as { readonly [Name in ErrorName]: ErrorCode };",
    "",
    "const byCode = new Map<number, ErrorCode>(Object.values(errors).map((error) => [error.code, error]));",
    "",
    "/** Returns the error with this code; UNKNOWN_SERVER_ERROR if the code is unknown, as in Kafka's clients. */",
    "export function errorByCode(code: number): ErrorCode {",
    "  return byCode.get(code) ?? errors.UNKNOWN_SERVER_ERROR;",
    "}",
    "",
  ].join("\n");
}

export function generateApiKeysFile(messages: readonly MessageSchema[]): string {
  const facts = [...readProtocolJsonLinesFile<ApiFacts>("apis"), ...readProtocolJsonLinesFile<ApiFacts>("own-apis")];
  const flexibleFrom = (key: number): string => {
    const request = messages.find((message) => message.type === "request" && message.apiKey === key);
    if (request === undefined) throw new Error(`no request schema has the API key ${key}`);
    return Number.isFinite(request.flexibleFrom) ? String(request.flexibleFrom) : "Number.POSITIVE_INFINITY";
  };
  return [
    header("apis.jsonl, own-apis.jsonl and the schemas of requests"),
    "",
    "/** The number of each API, as it goes over the wire. */",
    "export const apiKey = {",
    ...facts.map(({ name, key }) => `  ${name}: ${key},`),
    "} as const;",
    "",
    "export type ApiName = keyof typeof apiKey;",
    "",
    "/** The properties of an API in Apache Kafka 4.4.0. */",
    "export interface ApiFacts {",
    "  readonly key: number;",
    "  readonly name: ApiName;",
    "  /** The supported versions; `max` is −1 if the API was removed. */",
    "  readonly min: number;",
    "  readonly max: number;",
    "  readonly latestStable: number;",
    "  /** Whether brokers and controllers serve the API. */",
    "  readonly broker: boolean;",
    "  readonly controller: boolean;",
    "  /** Whether it requires the CLUSTER_ACTION permission. */",
    "  readonly clusterAction: boolean;",
    "  /** Whether brokers forward it to the controller. */",
    "  readonly forwardable: boolean;",
    "  /** The first version whose request has the flexible header (version 2); Infinity if there is none. */",
    "  readonly requestFlexibleFrom: number;",
    "}",
    "",
    "export const apis: readonly ApiFacts[] = [",
    ...facts.map((api) => `  ${literal(api).slice(0, -2)}, requestFlexibleFrom: ${flexibleFrom(api.key)} },`),
    "];",
    "",
  ].join("\n");
}

export function generateConfigKeysFile(): string {
  const facts = readProtocolJsonLinesFile<ConfigFacts>("configs");
  const scopes = [...new Set(facts.map(({ scope }) => scope))];
  return [
    header("configs.jsonl"),
    "",
    `export type ConfigScope = ${scopes.map((scope) => JSON.stringify(scope)).join(" | ")};`,
    "",
    "/** A configuration key of Apache Kafka 4.4.0; all values are strings. */",
    "export interface ConfigKeyFacts {",
    "  readonly scope: ConfigScope;",
    "  readonly name: string;",
    "  readonly type: string;",
    "  /** Undefined if a value is required. */",
    "  readonly default?: string | null;",
    "  readonly required?: boolean;",
    "  /** The valid values, in Kafka's notation. */",
    "  readonly valid?: string;",
    "  readonly importance: string;",
    "  /** How a running broker's value can be changed; undefined if it cannot. */",
    "  readonly update?: string;",
    "  /** An internal key, which is accepted but never listed. */",
    "  readonly internal?: boolean;",
    "}",
    "",
    "const facts: readonly ConfigKeyFacts[] = [",
    ...facts.map((config) => `  ${literal(config)},`),
    "];",
    "",
    "const byScope = Map.groupBy(facts, ({ scope }) => scope);",
    "",
    "/** The keys of a scope, in the order of the facts. */",
    "export function configKeys(scope: ConfigScope): readonly ConfigKeyFacts[] {",
    "  return byScope.get(scope) ?? [];",
    "}",
    "",
  ].join("\n");
}
