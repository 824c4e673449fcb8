/** A request to the registry, with its parameters and the permissions of its user. */
import {
  defaultSchemaContext,
  formatQualifiedSubject,
  type JsonObject,
  normalizeSubjectName,
  parseQualifiedSubject,
  type RegistryContext,
  RegistryError,
  type RegistryService,
} from "@samsa/registry/server";
import type { FastifyRequest } from "fastify";
import type { RegistryAuthorizer } from "./permissions.ts";

type Names = Readonly<Record<string, string | undefined>>;

/** Some clients store versions in four bytes. */
const versionMax = 2 ** 31 - 1;

export class RegistryRestRequest {
  readonly registry: RegistryService;
  readonly permissions: RegistryAuthorizer;
  /** False if there was nothing to write, as when a producer registers a known schema. */
  hasChanged = false;
  readonly #params: Names;
  readonly #query: Names;
  readonly #body: unknown;

  constructor({ params, query, body }: FastifyRequest, registry: RegistryService, permissions: RegistryAuthorizer) {
    this.registry = registry;
    this.permissions = permissions;
    this.#params = params as Names;
    // The first value of a repeated parameter counts.
    this.#query = Object.fromEntries(Object.entries(query as object).map(([name, value]) => [name, [value].flat()[0]]));
    this.#body = body;
  }

  readonly change: RegistryService["change"] = (decide) =>
    this.registry.change((parts) => {
      const decision = decide(parts);
      this.hasChanged ||= decision.records.length > 0;
      return decision;
    });

  get parts(): RegistryContext {
    return this.registry.parts;
  }

  /** The context in the path, or else that of the subject in the query. */
  get context(): string {
    const { context } = this.#params;
    if (context !== undefined) return contextNamed(context);
    return parseQualifiedSubject(this.#query.subject ?? "").context;
  }

  /** The subject in the path, including its context. */
  get subject(): string {
    return this.inContext(this.#params.subject ?? "");
  }

  /** The stored names that match `subjectPrefix` and the context in the path. `:*:` stands for all contexts. */
  get listedSubjects(): string[] {
    const prefix = this.#query.subjectPrefix ?? "";
    const names = [...this.parts.state.subjects];
    if (prefix.startsWith(":*:"))
      return names.filter((name) => parseQualifiedSubject(name).subject.startsWith(prefix.slice(3)));
    const stored = this.inContext(prefix);
    const matching = names.filter((name) => name.startsWith(stored));
    if (this.#params.context === undefined && stored === prefix) return matching;
    // Names in the default context have no prefix that would exclude the others.
    const { context } = parseQualifiedSubject(stored);
    return matching.filter((name) => parseQualifiedSubject(name).context === context);
  }

  /** Returns the stored name of a subject. If it has no context, that of the path is used. */
  inContext(subject: string): string {
    const { context } = this.#params;
    if (context === undefined || subject.startsWith(":.")) return normalizeSubjectName(subject);
    return formatQualifiedSubject({ context: contextNamed(context), subject });
  }

  param(name: string): string {
    return this.#params[name] ?? "";
  }

  text(name: string): string | undefined {
    return this.#query[name];
  }

  flag(name: string): boolean {
    return this.#query[name]?.toLowerCase() === "true";
  }

  /** Returns the part of a list that `offset` and `limit` select. */
  page<Item>(items: readonly Item[]): readonly Item[] {
    const offset = Math.max(0, this.#number("offset", 0));
    const limit = this.#number("limit", -1);
    return limit < 0 ? items.slice(offset) : items.slice(offset, offset + limit);
  }

  get body(): JsonObject {
    if (typeof this.#body === "object" && this.#body !== null && !Array.isArray(this.#body))
      return this.#body as JsonObject;
    throw new RegistryError(422, "The request needs a JSON object as its body.");
  }

  #number(name: string, otherwise: number): number {
    const text = this.#query[name];
    if (text === undefined || text === "") return otherwise;
    const value = Number(text);
    if (!Number.isSafeInteger(value)) throw new RegistryError(422, `The parameter ${name} is not a whole number.`);
    return value;
  }
}

/** Returns undefined for the latest version. Throws if the text is not a version. */
export function parseSchemaVersion(text: string): number | undefined {
  if (text === "latest" || text === "-1") return undefined;
  const version = /^\d+$/.test(text) ? Number(text) : 0;
  if (version >= 1 && version <= versionMax) return version;
  throw new RegistryError(
    42202,
    `The specified version '${text.slice(0, 100)}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
  );
}

function contextNamed(text: string): string {
  const name = text.replace(/^:|:$/g, "");
  return name === "" || name === "." ? defaultSchemaContext : name.startsWith(".") ? name : `.${name}`;
}
