/**
 * Each public function fails at once with a specific error if an argument has the wrong type or is missing. The
 * functions come from the package's declarations, so a new one without a check fails here.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { FunctionShape, Shape } from "../../packages/client/src/internals.ts";
import {
  type Entry,
  functionsWithManualChecks,
  packageFolders,
  perRecordClasses,
  readAllDeclarations,
  root,
  sourceOf,
} from "./generate.ts";

interface WrongCall {
  readonly value: unknown;
  /** The name of the wrong parameter or field. */
  readonly named: string;
}

const candidates: readonly unknown[] = [5, "wrong", {}, true];

function right(shape: Shape): unknown {
  if (typeof shape === "object") {
    if ("oneOf" in shape) return right(shape.oneOf[0] ?? "any");
    if ("words" in shape) return shape.words[0];
    if ("made" in shape) return { [shape.by]: () => {} };
    if ("list" in shape) return [right(shape.list)];
    if ("values" in shape) return { any: right(shape.values) };
    const required = Object.entries(shape.fields).filter(([name]) => !name.endsWith("?"));
    return Object.fromEntries(required.map(([name, each]) => [name, right(each)]));
  }
  const values = { text: "orders", number: 1, bigint: 1n, flag: true, function: () => {}, object: {}, any: 1 };
  if (shape === "bytes") return Buffer.from("orders");
  if (shape === "valueType") return { encode: () => "" };
  if (shape === "signal") return new AbortController().signal;
  return shape === "nothing" ? undefined : values[shape];
}

function admits(shape: Shape, value: unknown): boolean {
  if (typeof shape === "object") {
    if ("oneOf" in shape) return shape.oneOf.some((each) => admits(each, value));
    return "words" in shape ? shape.words.some((word) => word === value) : typeof value === "object";
  }
  const kinds: Partial<Record<typeof shape, string>> = {
    text: "string",
    number: "number",
    flag: "boolean",
    object: "object",
  };
  return shape === "any" || kinds[shape] === typeof value;
}

/** Returns values that the shape does not accept. */
function* wrongValuesIn(shape: Shape, named: string): Generator<WrongCall> {
  const wrong = candidates.find((value) => !admits(shape, value));
  if (shape === "any") return;
  assert(wrong !== undefined, `${named} takes anything`);
  yield { value: wrong, named };
  if (typeof shape !== "object") return;
  if (!("oneOf" in shape)) return yield* inside(shape, named);
  // A field that one shape requires may be missing if another one does not require it.
  const isFree = shape.oneOf.some((each) => typeof each === "object" && admits(each, {}) && !hasRequired(each));
  for (const each of shape.oneOf) if (typeof each === "object") yield* inside(each, named, isFree);
}

function* inside(shape: Exclude<Shape, string>, named: string, isFree = false): Generator<WrongCall> {
  if ("list" in shape)
    for (const { value, named: inner } of wrongValuesIn(shape.list, named)) yield { value: [value], named: inner };
  if (!("fields" in shape)) return;
  const whole = right(shape) as Record<string, unknown>;
  for (const [field, each] of Object.entries(shape.fields)) {
    const name = field.replace("?", "");
    for (const { value, named: inner } of wrongValuesIn(each, name))
      yield { value: { ...whole, [name]: value }, named: inner };
    const { [name]: _, ...rest } = whole;
    if (name === field && !isFree && !isNullable(each)) yield { value: { ...rest, other: 1 }, named: name };
  }
}

function hasRequired(shape: Shape): boolean {
  return (
    typeof shape === "object" && "fields" in shape && Object.keys(shape.fields).some((name) => !name.endsWith("?"))
  );
}

function isNullable(shape: Shape): boolean {
  return (
    shape === "any" ||
    shape === "nothing" ||
    (typeof shape === "object" && "oneOf" in shape && shape.oneOf.some(isNullable))
  );
}

/** Returns all invalid lists of arguments for a function. */
function* wrongCalls({ parameters }: FunctionShape): Generator<{ readonly given: unknown[]; readonly named: string }> {
  for (const [index, { name, shape, isOptional }] of parameters.entries()) {
    const before = parameters.slice(0, index).map((each) => right(each.shape));
    if (!isOptional && !isNullable(shape)) yield { given: before, named: name };
    for (const { value, named } of wrongValuesIn(shape, name)) yield { given: [...before, value], named };
  }
}

/** Calls the function with all invalid arguments; returns their number. */
async function refuses(shape: FunctionShape, call: (given: readonly unknown[]) => unknown): Promise<number> {
  let count = 0;
  for (const { given, named } of wrongCalls(shape)) {
    const what = `${shape.caller}(${given.map((each) => JSON.stringify(each)).join(", ")})`;
    const expected = (error: unknown) => {
      assert(Error.isError(error));
      assert(
        error.message.startsWith(`${shape.caller}: `) && error.message.includes(named),
        `${what} says: ${error.message}`,
      );
      return true;
    };
    if (shape.isPromise)
      await assert.rejects(
        promiseOf(() => call(given), what),
        expected,
        what,
      );
    else assert.throws(() => call(given), expected, what);
    count++;
  }
  return count;
}

const declared = await readAllDeclarations();
const modules: Readonly<Record<Entry, Readonly<Record<string, unknown>>>> = {
  client: await import("../../packages/client/src/index.ts"),
  streams: await import("../../packages/streams/src/index.ts"),
  sql: await import("../../packages/sql/src/serving/program/index.ts"),
  registry: await import("../../packages/registry/src/index.ts"),
  index: await import("../../packages/samsa/src/index.ts"),
};

for (const [entry, { functions, classes }] of declared) {
  test(`exported functions of ${entry} reject invalid arguments with a clear error`, async () => {
    for (const [name, shape] of Object.entries(functions)) {
      if (functionsWithManualChecks.has(name)) continue;
      const found = modules[entry][name.replace("new ", "")];
      assert(typeof found === "function", name);
      await refuses(shape, (given) => (name.startsWith("new ") ? Reflect.construct(found, given) : found(...given)));
    }
  });

  test(`methods of ${entry} reject invalid arguments with a clear error`, async () => {
    for (const [name, methods] of Object.entries(classes)) {
      if (perRecordClasses.has(name)) continue;
      const packageFolder = `packages/${packageFolders[entry]}/src`;
      const { [name]: type } = await import(join(root, packageFolder, sourceOf(name, packageFolder)));
      for (const [method, shape] of Object.entries(methods)) {
        if (functionsWithManualChecks.has(`${name}.${method}`)) continue;
        // The object is not constructed: a check that needs its state would come too late.
        await refuses(shape, (given) => Object.create(type.prototype)[method](...given));
      }
    }
  });
}

/** A function that returns a promise must reject instead of throwing. */
function promiseOf(call: () => unknown, what: string): Promise<unknown> {
  let result: unknown;
  assert.doesNotThrow(() => {
    result = call();
  }, what);
  return Promise.resolve(result);
}
