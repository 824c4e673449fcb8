/**
 * Validates the arguments of the package's functions before anything else happens. `generated/calls.ts` has the
 * expected shapes, generated from the declarations: run `npm run generate` after adding a function or a field.
 *
 * `checkMethods` adds the check to the methods of a class. A standalone function starts with `checkCall`.
 *
 * Undefined and null both mean that a value is omitted. Unknown fields are refused, except in the objects that
 * `mayHaveOtherFields` describes.
 */
import { abortSignalRule, findClosestName, formatOptionValue, isObject, suggestName } from "./check-options.ts";
import { KafkaError } from "./kafka-error.ts";

/**
 * `nothing` is null or undefined. `made` is a class of the package. Instances from another copy of the package are
 * valid too, so they are recognized by a name and not by `instanceof`. The names of optional `fields` end in a question
 * mark.
 */
export type Shape =
  | keyof typeof kinds
  | { readonly made: string; readonly by: string }
  | { readonly words: readonly (string | number | boolean)[] }
  | { readonly list: Shape }
  | { readonly values: Shape }
  | { readonly fields: Readonly<Record<string, Shape>> }
  | { readonly oneOf: readonly Shape[] };

export interface ParameterShape {
  readonly name: string;
  readonly shape: Shape;
  readonly isOptional: boolean;
}

export interface FunctionShape {
  /** As callers write it, such as `admin.topics.create`. */
  readonly caller: string;
  readonly parameters: readonly ParameterShape[];
  /** Whether an invalid call returns a rejected promise instead of throwing. */
  readonly isPromise: boolean;
}

interface Kind {
  readonly admits: (value: unknown) => boolean;
  /** The end of the sentence "it has to be …". */
  readonly expected: string;
}

const ofType = (type: string) => (value: unknown) => typeof value === type;

const kinds = {
  any: { admits: () => true, expected: "anything" },
  nothing: { admits: (value: unknown) => value === undefined || value === null, expected: "null" },
  text: { admits: ofType("string"), expected: "a string" },
  number: { admits: ofType("number"), expected: "a number" },
  bigint: { admits: ofType("bigint"), expected: "a bigint" },
  flag: { admits: ofType("boolean"), expected: "true or false" },
  function: { admits: ofType("function"), expected: "a function" },
  object: { admits: isObject, expected: "an object" },
  valueType: {
    admits: (value: unknown) =>
      (isObject(value) || typeof value === "function") && ("encode" in value || "decode" in value),
    expected: "a type such as `text`",
  },
  bytes: { admits: ArrayBuffer.isView, expected: "a Buffer" },
  signal: abortSignalRule,
} as const satisfies Readonly<Record<string, Kind>>;

/** The required fields of a position, a store, a view of a store, and an aggregator. */
const openFields: readonly string[] = ["partition", "open", "store", "initial"];

/** The values of these fields never appear in error messages. */
const secretNames = /password|passphrase|secret|hmac/i;

/** Throws KafkaError BAD_OPTION, which names the first invalid argument or field. */
export function checkCall({ caller, parameters }: FunctionShape, given: readonly unknown[]): void {
  for (const [index, { name, shape, isOptional }] of parameters.entries()) {
    const value = given[index];
    if (isOptional && kinds.nothing.admits(value)) continue;
    const problem = errorIn(shape, value, name) ?? unknownFieldIn(shape, value, name);
    if (problem !== undefined) throw new KafkaError("BAD_OPTION", `${caller}: ${problem}`);
  }
}

/** For stored data, to which a later release may have added fields. */
export function hasShape(shape: Shape, value: unknown): boolean {
  return errorIn(shape, value, "") === undefined;
}

/** Adds the check to the methods of the class. */
export function checkMethods(
  type: { readonly prototype: object },
  methods: Readonly<Record<string, FunctionShape>>,
): void {
  for (const [name, shape] of Object.entries(methods)) {
    const { value: method, ...property } = Object.getOwnPropertyDescriptor(type.prototype, name) ?? {};
    const checked = function (this: object, ...given: readonly unknown[]): unknown {
      try {
        checkCall(shape, given);
        return method.apply(this, withDefaults(shape, given));
      } catch (error) {
        if (shape.isPromise) return Promise.reject(error);
        throw error;
      }
    };
    Object.defineProperty(type.prototype, name, {
      ...property,
      value: Object.defineProperty(checked, "name", { value: name }),
    });
  }
}

/** JavaScript uses a default only for undefined, so null is replaced by undefined. */
function withDefaults({ parameters }: FunctionShape, given: readonly unknown[]): readonly unknown[] {
  return given.map((value, index) => (value === null && parameters[index]?.isOptional === true ? undefined : value));
}

/** Returns a sentence about the first error. `name` is the path of the value, such as `topics[0].name`. */
function errorIn(shape: Shape, value: unknown, name: string): string | undefined {
  if (typeof shape === "string") return kinds[shape].admits(value) ? undefined : sentence(shape, value, name);
  if ("oneOf" in shape) return errorInAll(shape.oneOf, value, name);
  if ("words" in shape) return shape.words.some((word) => word === value) ? undefined : sentence(shape, value, name);
  if ("list" in shape) {
    if (!Array.isArray(value)) return sentence(shape, value, name);
    return firstError(value.entries(), ([index, item]) => errorIn(shape.list, item, `${name}[${index}]`));
  }
  if ("made" in shape) return isObject(value) && shape.by in value ? undefined : sentence(shape, value, name);
  // A class may have the requested functions as static methods.
  const isClass = typeof value === "function" && fieldsOf(shape).some((field) => !field.endsWith("?"));
  if (!isClass && (!isObject(value) || Array.isArray(value))) return sentence(shape, value, name);
  if ("values" in shape)
    return firstError(Object.entries(value), ([field, each]) => errorIn(shape.values, each, `${name}.${field}`));
  return firstError(ownFieldsOf(shape.fields), ({ own, isRequired, each }) => {
    const given = (value as Readonly<Record<string, unknown>>)[own];
    if (given !== undefined && given !== null) return errorIn(each, given, `${name}.${own}`);
    const missing = isRequired ? errorIn(each, given, `${name}.${own}`) : undefined;
    if (missing === undefined) return undefined;
    const meant = Object.keys(value).find((key) => !hasField(shape, key) && findClosestName(key, [own]));
    return meant === undefined ? missing : `${missing}; ${meant} is unknown`;
  });
}

/** Returns a sentence about the first field that the shape does not have. */
function unknownFieldIn(shape: Shape, value: unknown, name: string): string | undefined {
  if (typeof shape === "string" || !isObject(value)) return undefined;
  if (Array.isArray(value))
    return "list" in shape
      ? firstError(value.entries(), ([index, item]) => unknownFieldIn(shape.list, item, `${name}[${index}]`))
      : undefined;
  const names = namesOf(shape);
  if (names.length === 0) return undefined;
  return firstError(Object.keys(value), (key) => {
    if (names.includes(key) || Reflect.get(value, key) === undefined) return undefined;
    const isOpen = name !== "options" && mayHaveOtherFields(fieldsOf(shape));
    const missing = names.filter((each) => !(each in value));
    if (isOpen && !findClosestName(key, missing)) return undefined;
    return `${name} has no field ${key}${suggestName(key, isOpen ? missing : names)}`;
  });
}

/**
 * Records and results are passed on as positions with all their fields, and an aggregator or a store has its own state.
 * Where every field is required, a misspelt one is reported as missing.
 */
function mayHaveOtherFields(fields: readonly string[]): boolean {
  return fields.some((field) => openFields.includes(field)) || !fields.some((field) => field.endsWith("?"));
}

function fieldsOf(shape: Shape): readonly string[] {
  if (typeof shape === "string") return [];
  if ("oneOf" in shape) return shape.oneOf.flatMap(fieldsOf);
  return "fields" in shape ? Object.keys(shape.fields) : [];
}

function hasField(shape: Shape, key: string): boolean {
  return namesOf(shape).includes(key);
}

/** Calls such as `queue.add` are checked for each job, so what follows from a shape alone is computed once. */
const knownNames = new WeakMap<object, readonly string[]>();
const knownFields = new WeakMap<object, readonly { own: string; isRequired: boolean; each: Shape }[]>();

function namesOf(shape: Shape): readonly string[] {
  if (typeof shape === "string") return [];
  if (!knownNames.has(shape)) knownNames.set(shape, [...new Set(fieldsOf(shape).map(nameOf))]);
  return knownNames.get(shape) ?? [];
}

function ownFieldsOf(fields: Readonly<Record<string, Shape>>) {
  if (!knownFields.has(fields))
    knownFields.set(
      fields,
      Object.entries(fields).map(([field, each]) => ({ own: nameOf(field), isRequired: !field.endsWith("?"), each })),
    );
  return knownFields.get(fields) ?? [];
}

function nameOf(field: string): string {
  return field.endsWith("?") ? field.slice(0, -1) : field;
}

/**
 * The value must match one of the shapes. A field that only another shape has is checked too, because it would
 * otherwise count as unknown.
 */
function errorInAll(shapes: readonly Shape[], value: unknown, name: string): string | undefined {
  const ofFields = isObject(value)
    ? firstError(Object.keys(value), (key) => errorInAnyField(shapes, value, key, name))
    : undefined;
  if (ofFields !== undefined || shapes.some((shape) => errorIn(shape, value, name) === undefined)) return ofFields;
  // All present fields are valid, so one is missing.
  const inside = shapes.filter((shape) => errorIn(shape, value, name) !== sentence(shape, value, name));
  const shared = inside.map((shape) => rightFields(shape, value));
  const nearest = inside.filter((_, index) => shared[index] === Math.max(...shared));
  const [first] = nearest;
  if (first === undefined) return sentence({ oneOf: shapes }, value, name);
  if (nearest.length === 1) return errorIn(first, value, name);
  const missing = nearest
    .flatMap(fieldsOf)
    .filter((field) => !field.endsWith("?") && !Object.hasOwn(Object(value), field));
  return `${name} needs one of ${[...new Set(missing)].join(", ")}`;
}

function errorInAnyField(shapes: readonly Shape[], value: object, key: string, name: string): string | undefined {
  const given = (value as Readonly<Record<string, unknown>>)[key];
  const known = shapes.map((shape) => fieldOf(shape, key)).filter((shape) => shape !== undefined);
  const [first, ...others] = known;
  if (first === undefined || given === undefined || given === null) return undefined;
  const isShared = others.length > 0 && others.every((other) => JSON.stringify(other) === JSON.stringify(first));
  return errorIn(isShared ? first : { oneOf: known }, given, `${name}.${key}`);
}

function rightFields(shape: Shape, value: unknown): number {
  if (!isObject(value)) return 0;
  return Object.entries(value).filter(([key, given]) => {
    const field = fieldOf(shape, key);
    return field !== undefined && errorIn(field, given, key) === undefined;
  }).length;
}

function fieldOf(shape: Shape, key: string): Shape | undefined {
  if (typeof shape === "string" || !("fields" in shape)) return undefined;
  return shape.fields[key] ?? shape.fields[`${key}?`];
}

function firstError<Item>(items: Iterable<Item>, find: (item: Item) => string | undefined): string | undefined {
  for (const item of items) {
    const problem = find(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function sentence(shape: Shape, value: unknown, name: string): string {
  const shown = secretNames.test(name) ? `a ${typeof value}` : formatOptionValue(value);
  return `${name} is ${kinds.nothing.admits(value) ? "missing" : shown}; expected ${describeShape(shape)}`;
}

function describeShape(shape: Shape): string {
  if (typeof shape === "string") return kinds[shape].expected;
  if ("oneOf" in shape) return [...new Set(shape.oneOf.map(describeShape))].join(" or ");
  if ("made" in shape) return `a ${shape.made}`;
  if ("words" in shape)
    return shape.words.length === 1
      ? JSON.stringify(shape.words[0])
      : `one of ${shape.words.map((word) => JSON.stringify(word)).join(", ")}`;
  return "list" in shape ? `a list` : "an object";
}
