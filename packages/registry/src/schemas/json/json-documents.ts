/** Resolves `$ref` between JSON Schemas: within the schema, and to its references, by their names or their `$id`. */
import { InvalidSchema } from "../schema.ts";

export interface JsonSchemaObject {
  readonly [keyword: string]: unknown;
}
export type JsonSchema = boolean | JsonSchemaObject;

/** A schema with its own `$id`, and its anchors. */
interface Resource {
  readonly root: JsonSchema;
  readonly id: string;
  readonly anchors: Map<string, JsonSchemaObject>;
}

/** Their content is a value, not a schema. */
export const keywordsWithLiteralValues: ReadonlySet<string> = new Set(["const", "default", "enum", "examples"]);
/** These keywords contain schemas or lists by name. A name may also be that of a keyword. */
export const keywordsWithNames =
  /^(properties|patternProperties|definitions|\$defs|dependencies|dependent(Schemas|Required))$/;
/** The meta-schemas, which every implementation knows. */
const knownEverywhere = /^https?:\/\/json-schema\.org\//;

export class JsonSchemaRefResolver {
  readonly #resources = new Map<string, Resource>();
  readonly #resourceOf = new Map<JsonSchema, Resource>();

  /** Throws InvalidSchema if a `$ref` cannot be resolved. */
  constructor(
    root: JsonSchema,
    dependencies: ReadonlyMap<string, JsonSchema>,
    { isStored }: { readonly isStored: boolean },
  ) {
    for (const [name, document] of dependencies) this.#index(document, this.#resource(document, name));
    this.#index(root, this.#resource(root, ""));
    for (const [name, document] of dependencies) this.#checkReferences(document, name, true);
    this.#checkReferences(root, "", isStored);
  }

  /** Whether the object is a part of this schema or of its references. */
  has(schema: JsonSchemaObject): boolean {
    return this.#resourceOf.has(schema);
  }

  /** Resolves the `$ref` of `schema`. Returns undefined if there is none, or if it refers to a meta-schema. */
  resolve(schema: JsonSchemaObject, reference: string): JsonSchema | undefined {
    const from = this.#resourceOf.get(schema);
    const [uri = "", fragment = ""] = reference.split("#", 2);
    const resource = uri === "" ? from : (this.#resources.get(uri) ?? this.#resources.get(absolute(uri, from?.id)));
    if (resource === undefined) return undefined;
    return fragment === "" || fragment.startsWith("/")
      ? follow(resource.root, fragment)
      : resource.anchors.get(fragment);
  }

  /** Resolves `$dynamicRef` or `$recursiveRef`. An anchor of the root overrides that of an inner resource. */
  resolveDynamic(schema: JsonSchemaObject): JsonSchema | undefined {
    const reference = schema.$dynamicRef ?? schema.$recursiveRef;
    const target = typeof reference === "string" ? this.resolve(schema, reference) : undefined;
    const { root, anchors } = this.#resources.get("") as Resource;
    if (!isJsonSchemaObject(target) || !isJsonSchemaObject(root)) return target;
    if (target.$recursiveAnchor === true && root.$recursiveAnchor === true) return root;
    return (typeof target.$dynamicAnchor === "string" && anchors.get(target.$dynamicAnchor)) || target;
  }

  #resource(root: JsonSchema, id: string): Resource {
    const resource: Resource = { root, id, anchors: new Map() };
    this.#resources.set(id, resource);
    return resource;
  }

  #index(value: unknown, outer: Resource, hasNames = false): void {
    if (Array.isArray(value)) for (const each of value) this.#index(each, outer);
    if (!isJsonSchemaObject(value)) return;
    const { $id: id, $anchor, $dynamicAnchor } = value;
    let resource = outer;
    if (typeof id === "string" && id.startsWith("#")) outer.anchors.set(id.slice(1), value);
    else if (typeof id === "string") {
      resource = this.#resource(value, absolute(id.replace(/#$/, ""), outer.id));
      // Others may also refer to the document by the name of the reference.
      if (outer.root === value) this.#resources.set(outer.id, resource);
    }
    for (const anchor of [$anchor, $dynamicAnchor]) if (typeof anchor === "string") resource.anchors.set(anchor, value);
    this.#resourceOf.set(value, resource);
    for (const [keyword, each] of Object.entries(value))
      if (hasNames || !keywordsWithLiteralValues.has(keyword))
        this.#index(each, resource, !hasNames && keywordsWithNames.test(keyword));
  }

  /** Stored schemas may have dangling references under a property with a name such as `default`. */
  #checkReferences(value: unknown, path: string, isStored: boolean, hasNames = false): void {
    if (typeof value !== "object" || value === null) return;
    for (const [keyword, each] of Object.entries(value)) {
      if (keywordsWithLiteralValues.has(keyword) && (isStored || !hasNames)) continue;
      if (keyword !== "$ref" || typeof each !== "string")
        this.#checkReferences(each, `${path}/${keyword}`, isStored, !hasNames && keywordsWithNames.test(keyword));
      else if (this.resolve(value as JsonSchemaObject, each) === undefined && !knownEverywhere.test(each))
        throw new InvalidSchema(`${path}/$ref: ${JSON.stringify(each)} is in neither the schema nor its references`);
    }
  }
}

export function isJsonSchemaObject(value: unknown): value is JsonSchemaObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

const applicators = ["$ref", "$dynamicRef", "$recursiveRef", "allOf", "anyOf", "oneOf", "if", "dependentSchemas"];

/** Whether other schemas describe the same value. */
export const hasSubschemas = (schema: JsonSchemaObject): boolean => applicators.some((keyword) => keyword in schema);

export function isJsonSchema(value: unknown): value is JsonSchema {
  return typeof value === "boolean" || isJsonSchemaObject(value);
}

function absolute(uri: string, base: string | undefined): string {
  return (base !== undefined && URL.parse(uri, base)?.href) || uri;
}

/** Resolves a JSON pointer from the fragment of a URI. */
function follow(root: JsonSchema, pointer: string): JsonSchema | undefined {
  let at: unknown = root;
  for (const part of pointer.split("/").slice(1)) {
    const name = decoded(part).replaceAll("~1", "/").replaceAll("~0", "~");
    if (typeof at !== "object" || at === null || !Object.hasOwn(at, name)) return undefined;
    at = (at as JsonSchemaObject)[name];
  }
  return isJsonSchema(at) ? at : undefined;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
