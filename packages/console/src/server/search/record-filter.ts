/**
 * Filters for records, as users write them (`total > 100 and city = Oslo`) or in CEL. Filters have no side effects and
 * always terminate, and the page's input is never executed as code.
 *
 * Integers in JSON keep all their digits. A record does not match if it lacks a field that the filter uses.
 */
import { type ASTNode, Environment, type ParseError, type ParseResult } from "@marcbachmann/cel-js";
import { KafkaError } from "@samsa/client";
import type { RawRecord } from "@samsa/client/internals";
import { BoundedMap } from "@samsa/env";
import { isPlainObject } from "@samsa/values";
import { decodeTextOrNull, parseJsonOrNull } from "../records/record-value.ts";
import { withRowFields } from "../records/row-change.ts";
import { celLoopMacros } from "./filter-tokens.ts";
import { type TextSpan, translateFilterToCel } from "./friendly-filter.ts";
import { needsNoJsonEscape } from "./json-members.ts";

export interface RecordFilter {
  readonly matches: (partition: number, record: RawRecord) => boolean;
  /** Texts that each matching record contains. Without them, the filter need not be evaluated. */
  readonly texts: readonly string[];
  /** The text that the key of each matching record is equal to. */
  readonly key: string | undefined;
}

export interface FilterError extends TextSpan {
  readonly message: string;
}

const environment = new Environment({ limits: { maxAstNodes: 500, maxDepth: 50 }, homogeneousAggregateLiterals: false })
  .registerVariable("key", "dyn")
  .registerVariable("value", "dyn")
  .registerVariable("json", "dyn")
  .registerVariable("headers", "map<string, dyn>")
  .registerVariable("partition", "int")
  .registerVariable("offset", "int")
  .registerVariable("timestamp", "int");

/** Connectors write decimals as texts. Other texts are neither less nor greater than a number. */
function numberIn(text: string): number | bigint {
  if (/^-?\d+$/.test(text)) return BigInt(text);
  return /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text) ? Number(text) : Number.NaN;
}

for (const type of ["int", "double"])
  environment
    .registerOperator(`string < ${type}`, (text: string, number: number) => numberIn(text) < number)
    .registerOperator(`string <= ${type}`, (text: string, number: number) => numberIn(text) <= number)
    .registerOperator(`string > ${type}`, (text: string, number: number) => numberIn(text) > number)
    .registerOperator(`string >= ${type}`, (text: string, number: number) => numberIn(text) >= number);

const decimalPlacesMax = 18;
const knownForms = new BoundedMap<string, readonly unknown[]>(100);

/** The number, and its texts with any count of zeros after the decimal point. */
function numberForms(number: unknown, text: string): readonly unknown[] {
  const known = knownForms.get(text);
  if (known !== undefined && known[0] === number) return known;
  const [, whole, fraction = ""] = /^(\d+)(?:\.(\d*?)0*)?$/.exec(text) ?? [];
  const padded = Array.from({ length: decimalPlacesMax }, (_, at) => `${whole}.${fraction.padEnd(at + 1, "0")}`);
  const forms = [...new Set([number, text, ...(whole === undefined ? [] : [...padded, fraction ? text : whole])])];
  knownForms.set(text, forms);
  return forms;
}

environment.registerFunction("numberForms(dyn, string): list<dyn>", numberForms);

/** Regular expressions could run forever, and bound texts could grow without limit. */
const refused: ReadonlySet<string> = new Set(["matches", "bind"]);

/** Throws KafkaError if the filter is invalid. */
export function compileRecordFilter(filter: string): RecordFilter {
  const parsed = parse(filter);
  if ("message" in parsed) throw new KafkaError("BAD_VALUE", `Invalid filter: ${parsed.message}`);
  const equalities = equalitiesIn(parsed.ast);
  return {
    texts: equalities.map(({ text }) => text).filter(needsNoJsonEscape),
    key: equalities.find(({ field }) => field.op === "id" && field.args === "key")?.text,
    matches: (partition, record) => {
      try {
        return parsed(new FilteredRecord(partition, record)) === true;
      } catch {
        return false;
      }
    },
  };
}

/** Returns the fields of the filter that none of the records has, such as `after.prize`. */
export function findFieldsMissingIn(filter: string, records: readonly RawRecord[]): string[] {
  const parsed = parse(filter);
  if ("message" in parsed) return [];
  const values = records.map((record) => new FilteredRecord(0, record).json);
  const fieldOf = (value: unknown, name: string): unknown =>
    isPlainObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  const missing = fieldPathsIn(parsed.ast).filter((path) =>
    values.every((value) => path.reduce(fieldOf, value) === undefined),
  );
  return [...new Set(missing.map((path) => path.join(".")))];
}

function fieldPathsIn(node: ASTNode): string[][] {
  const path = fieldPathOf(node);
  return path === undefined ? nodesIn(node.args).flatMap(fieldPathsIn) : path.length > 0 ? [path] : [];
}

/** Returns undefined unless the node is `json`, or a chain of names after it. */
function fieldPathOf({ op, args }: ASTNode): string[] | undefined {
  if (op === "id") return args === "json" ? [] : undefined;
  if (op !== "." && op !== "[]") return undefined;
  const [parent, member] = [fieldPathOf(args[0]), args[1]];
  const name = typeof member === "string" ? member : member.op === "value" && member.args;
  return parent && typeof name === "string" ? [...parent, name] : undefined;
}

/** Returns what is wrong with the filter, and where. */
export function findFilterError(filter: string): FilterError | undefined {
  const parsed = parse(filter);
  return "message" in parsed ? parsed : undefined;
}

function parse(filter: string): ParseResult | FilterError {
  const translated = translateFilterToCel(filter);
  const { cel } = translated;
  const validationError = (message: string, span: TextSpan): FilterError => ({
    message,
    ...translated.spanOf(span),
  });
  try {
    const parsed = environment.parse(cel);
    const { valid, type, error } = parsed.check();
    if (!valid) throw error;
    if (type !== "bool" && type !== "dyn") return validationError(`it gives ${type}, not true or false.`, parsed.ast);
    const loop = refusedIn(parsed.ast, 0);
    return loop === undefined ? parsed : validationError(loop.message, loop.node);
  } catch (error) {
    const { range = { start: 0, end: cel.length } } = error as ParseError;
    return validationError(reasonOf(error as ParseError, cel.slice(range.start, range.end)), range);
  }
}

function reasonOf({ code, summary, message }: ParseError, word: string): string {
  if (code === "unterminated_string") return "the text has no closing quote.";
  if (code === "unexpected_token" || code === "expected_token")
    return word === "" ? "something is missing at its end." : "something else is expected here.";
  if (code === "unexpected_character" && /^[\w"']/.test(word))
    return "“and” or “or” is missing before this. A text of several words needs quotes.";
  if (code === "no_such_overload" && /string/.test(message) && /int|double/.test(message))
    return "a number is compared with a text here.";
  return `${summary ?? message}.`;
}

interface Refused {
  readonly message: string;
  readonly node: ASTNode;
}

/** Nested loops could take exponential time. */
function refusedIn(node: ASTNode, loopsAround: number): Refused | undefined {
  const { op, args } = node;
  const name = (op === "rcall" || op === "call") && Array.isArray(args) ? String(args[0]) : "";
  if (refused.has(name)) return { message: `the function ${name} is not supported in filters.`, node };
  const depth = loopsAround + (celLoopMacros.has(name) ? 1 : 0);
  if (depth > 1)
    return { message: `${name} cannot be nested in another loop, because the search could take too long.`, node };
  for (const inner of nodesIn(args)) {
    const found = refusedIn(inner, depth);
    if (found !== undefined) return found;
  }
  return undefined;
}

function nodesIn(args: unknown): ASTNode[] {
  if (Array.isArray(args)) return args.flatMap(nodesIn);
  return typeof args === "object" && args !== null && "op" in args ? [args as ASTNode] : [];
}

/** The texts with which fields have to be equal. */
function equalitiesIn({ op, args }: ASTNode): { readonly field: ASTNode; readonly text: string }[] {
  if (op === "&&") return args.flatMap(equalitiesIn);
  if (op !== "==") return [];
  const [left, right] = args;
  const [field, text] = left.op === "value" ? [right, left] : [left, right];
  const isField = field.op === "." || field.op === "[]" || field.op === "id";
  return isField && text.op === "value" && typeof text.args === "string" ? [{ field, text: text.args }] : [];
}

/** The variables of a filter. Each is decoded on first use. */
class FilteredRecord {
  readonly partition: bigint;
  readonly offset: bigint;
  readonly timestamp: bigint;
  readonly #record: RawRecord;
  #json: unknown;

  constructor(partition: number, record: RawRecord) {
    this.partition = BigInt(partition);
    this.offset = BigInt(record.offset);
    this.timestamp = BigInt(record.timestamp);
    this.#record = record;
  }

  get key(): string | null {
    return decodeTextOrNull(this.#record.key);
  }

  get value(): string | null {
    return decodeTextOrNull(this.#record.value);
  }

  /** The value as JSON; null if it is not JSON. */
  get json(): unknown {
    this.#json ??= withRowFields(parseJsonOrNull(this.#record.value));
    return this.#json;
  }

  /** If a header is repeated, the last one counts. */
  get headers(): Map<string, string | null> {
    const headers = this.#record.headers?.headers ?? [];
    return new Map(headers.map(({ key, value }) => [key, decodeTextOrNull(value)]));
  }
}
