/** Texts into the values that a definition declares. All errors are reported at once. */
import type { SettingDefinition, SettingDefinitions, SettingError, Settings, SettingType } from "../connector/index.ts";
import type { StringMap } from "../storage/configurations.ts";
import { formatDidYouMeanHint } from "./nearest-name.ts";

export interface RawSettings {
  /** As the user has written them. Messages show only these, since `texts` has the secrets. */
  readonly written: StringMap;
  readonly texts: StringMap;
}

export interface ParsedSettings<Definitions extends SettingDefinitions> {
  /** Only valid if there are no errors. */
  readonly values: Settings<Definitions>;
  readonly errors: readonly SettingError[];
}

const safeMax = Number.MAX_SAFE_INTEGER;
const ranges = { int: [-(2 ** 31), 2 ** 31 - 1], long: [-safeMax, safeMax] } as const;

export function toSettingDefinition(definition: SettingDefinitions[string]): SettingDefinition {
  return (typeof definition === "string" ? { type: definition } : definition) as SettingDefinition;
}

export function isSettingRequired({ default: defaultValue, optional }: SettingDefinition): boolean {
  return defaultValue === undefined && optional !== true;
}

/** `prefix`: before each name in the texts, such as `value.converter.`. */
export function readSettings<const Definitions extends SettingDefinitions>(
  definitions: Definitions,
  given: RawSettings,
  prefix = "",
): ParsedSettings<Definitions> {
  const errors: SettingError[] = [];
  const values = Object.entries(definitions).map(([name, defined]) => {
    const definition = toSettingDefinition(defined);
    const setting = prefix + name;
    const text = given.texts[setting];
    if (text === undefined || (text === "" && definition.type !== "string")) {
      if (isSettingRequired(definition)) errors.push({ setting, message: "A value is required" });
      return [name, definition.default];
    }
    const shown = definition.type === "password" ? "The value" : (given.written[setting] ?? "").slice(0, 200);
    const { value, wrong } = valueIn(text, shown, definition);
    if (wrong !== undefined) errors.push({ setting, message: wrong });
    return [name, value];
  });
  return { values: Object.fromEntries(values) as Settings<Definitions>, errors };
}

interface ReadValue {
  readonly value?: unknown;
  readonly wrong?: string | undefined;
}

function valueIn(text: string, shown: string, definition: SettingDefinition): ReadValue {
  const { type, values, min, max } = definition;
  let read = readers[type](text.trim(), text);
  if (read === undefined) return { wrong: `${shown} is not ${typeNames[type]}.` };
  if (values !== undefined) {
    const spelled: unknown[] = [];
    for (const each of [read].flat()) {
      const given = String(each);
      const found = values.includes(given)
        ? given
        : values.find((valid) => valid.toLowerCase() === given.toLowerCase());
      if (found === undefined)
        return { wrong: `${shown} is not one of ${values.join(", ")}.${formatDidYouMeanHint(given, values)}` };
      // Connectors compare the value with the spelling that they have declared.
      spelled.push(typeof each === "string" ? found : each);
    }
    read = Array.isArray(read) ? spelled : spelled[0];
  }
  if (typeof read === "number") {
    if (min !== undefined && read < min) return { wrong: `${shown} is less than ${min}.` };
    if (max !== undefined && read > max) return { wrong: `${shown} is more than ${max}.` };
  }
  const check = definition.check as ((value: unknown) => string | undefined) | undefined;
  return { value: read, wrong: check?.(read) };
}

const typeNames: Readonly<Record<SettingType, string>> = {
  string: "a text",
  password: "a text",
  int: "a whole number",
  long: "a whole number",
  double: "a number",
  boolean: "true or false",
  list: "a list",
};

const readers: Readonly<Record<SettingType, (text: string, untrimmed: string) => unknown>> = {
  string: (_, untrimmed) => untrimmed,
  password: (_, untrimmed) => untrimmed,
  int: (text) => wholeNumber(text, ranges.int),
  long: (text) => wholeNumber(text, ranges.long),
  double: (text) => (text === "" || Number.isNaN(Number(text)) ? undefined : Number(text)),
  boolean: (text) => ({ true: true, false: false })[text.toLowerCase()],
  list: (text) =>
    text
      .split(",")
      .map((item) => item.trim())
      .filter((item) => item !== ""),
};

function wholeNumber(text: string, [min, max]: readonly [number, number]): number | undefined {
  const value = Number(text);
  return /^[+-]?\d+$/.test(text) && value >= min && value <= max ? value : undefined;
}
