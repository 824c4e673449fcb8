/**
 * Reads values from a YAML document, and collects every error with its line.
 *
 * All scalars are text, so that the topic `007`, the user `no` and numbers beyond 2^53 stay as they are written.
 */
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, Scalar } from "yaml";
import { findMostSimilarName } from "../calling/nearest-key.ts";

export interface YamlLineError {
  readonly line: number;
  readonly message: string;
}

export interface YamlValue {
  /** The key, for messages. */
  readonly name: string;
  readonly line: number;
  readonly node: unknown;
}

export class YamlReader {
  readonly errors: YamlLineError[] = [];
  readonly #lines = new LineCounter();
  readonly #document: Document;

  constructor(text: string) {
    const options = { schema: "failsafe", lineCounter: this.#lines, prettyErrors: false, uniqueKeys: false };
    this.#document = parseDocument(text.replaceAll(/\r\n?/g, "\n"), options);
    for (const { pos, message, code } of [...this.#document.errors, ...this.#document.warnings]) {
      const shown = code === "MULTIPLE_DOCS" ? "A second document begins here; the file must have one" : message;
      this.errors.push({ line: this.#lines.linePos(pos[0]).line, message: shown });
    }
  }

  /** After a syntax error the structure is unreliable, so the document counts as empty. */
  get root(): YamlValue {
    return this.#value("the file", this.#document.errors.length === 0 ? this.#document.contents : null, 1);
  }

  fail({ line }: Pick<YamlValue, "line">, message: string): undefined {
    this.errors.push({ line, message });
  }

  /** With `known`, other keys are errors. */
  map(value: YamlValue | undefined, known?: readonly string[]): Map<string, YamlValue> {
    const entries = new Map<string, YamlValue>();
    if (value === undefined || isEmpty(value.node)) return entries;
    if (!isMap(value.node)) return this.fail(value, `${value.name} must be a map of keys and values`) ?? entries;
    for (const { key, value: node } of value.node.items) {
      const keyValue = this.#value("a key", key, value.line);
      const name = this.text(keyValue);
      if (name === undefined) continue;
      const earlier = entries.get(name);
      if (earlier !== undefined) this.fail(keyValue, `${name} is a duplicate of the key in line ${earlier.line}`);
      else if (known === undefined || known.includes(name))
        entries.set(name, { ...this.#value(name, node, keyValue.line), line: keyValue.line });
      else this.unknown(keyValue, "key", name, known);
    }
    return entries;
  }

  /** One value counts as a list with that value. */
  list(value: YamlValue | undefined): YamlValue[] {
    if (value === undefined || isEmpty(value.node)) return [];
    if (!isSeq(value.node)) return [value];
    return value.node.items.map((node) => this.#value(`an item of ${value.name}`, node, value.line));
  }

  text(value: YamlValue | undefined): string | undefined {
    if (value === undefined) return undefined;
    if (isEmpty(value.node)) return this.fail(value, `${value.name} has no value`);
    return isScalar(value.node)
      ? String(value.node.value)
      : this.fail(value, `${value.name} must be a single value, not a list or a map`);
  }

  /** Quotes turn a keyword into text. */
  isKeyword(value: YamlValue, keyword: string): boolean {
    return isScalar(value.node) && value.node.type === Scalar.PLAIN && value.node.value === keyword;
  }

  /** Upper and lower case are the same, and so are `-` and `_`. */
  choice<Choice extends string>(value: YamlValue | undefined, choices: readonly Choice[]): Choice | undefined {
    const text = this.text(value);
    if (value === undefined || text === undefined) return undefined;
    const plain = (each: string) => each.toLowerCase().replaceAll(/[-_]/g, "");
    return choices.find((each) => plain(each) === plain(text)) ?? this.unknown(value, "value", text, choices);
  }

  isTrue(value: YamlValue | undefined): boolean {
    return this.choice(value, ["true", "false"]) === "true";
  }

  positiveInteger(value: YamlValue | undefined, max: number): number | undefined {
    const text = this.text(value);
    if (value === undefined || text === undefined) return undefined;
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    return this.fail(value, `${value.name} is ${text}; expected a whole number from 1 to ${max}`);
  }

  unknown(value: YamlValue, kind: string, text: string, known: readonly string[]): undefined {
    const nearest = findMostSimilarName(text, known);
    const expected = known.length > 16 ? "" : `; expected one of: ${known.join(", ")}`;
    return this.fail(
      value,
      `Unknown ${kind} ${text}${nearest === undefined ? expected : `; did you mean ${nearest}?`}`,
    );
  }

  #value(name: string, node: unknown, parentLine: number): YamlValue {
    const start = isNode(node) ? node.range?.[0] : undefined;
    const line = start === undefined ? parentLine : this.#lines.linePos(start).line;
    if (!isAlias(node)) return { name, line, node };
    const resolved = node.resolve(this.#document) ?? this.fail({ line }, `The anchor &${node.source} is not defined`);
    return { name, line, node: resolved };
  }
}

function isEmpty(node: unknown): boolean {
  return node === null || node === undefined || (isScalar(node) && node.type === Scalar.PLAIN && !node.value);
}
