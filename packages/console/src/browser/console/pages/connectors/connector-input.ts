/** Converts the form of a connector to input for the server and to arguments of `samsa connect add`, and settings to a form. */
import type { ApiInput, ApiResult } from "../../api.ts";
import type { ShellWord } from "../../parts/shell-quote.ts";
import type { ConnectorSetting } from "./setting-field.tsx";

interface Form {
  readonly name: string;
  readonly plugin: string;
  /** A field that uses its default has no entry. */
  readonly values: Readonly<Record<string, string>>;
  /** Settings without a field, as lines of `key=value`. */
  readonly others: string;
  /** The stored passwords, by their settings. Undefined for a new connector. */
  readonly kept?: readonly string[] | undefined;
}

type Entry = readonly [key: string, value: string];

export type ConnectorConfig = ApiResult<"readConnector">;

interface ConnectorRequest {
  readonly input: ApiInput<"checkConnector">;
  readonly command: readonly ShellWord[];
  /** What is invalid, as a sentence. */
  readonly problem: string | undefined;
}

/** The form with the settings of a connector; an empty one if there is none. A setting that a line would change gets a field. */
export function connectorToFormValues(
  edited: ConnectorConfig | undefined,
  known: readonly ConnectorSetting[],
): Omit<Form, "plugin" | "kept"> {
  const { connector: name = "", settings = {} } = edited ?? {};
  const fields = new Set(known.map((setting) => setting.name));
  const fitsLine = ([key, value]: Entry): boolean => {
    const line = `${key}=${value}`;
    return (
      !fields.has(key) && key !== "" && !/[\r\n]/.test(line) && settingOfLine(line).join("\n") === `${key}\n${value}`
    );
  };
  const given = Object.entries(settings);
  return {
    name,
    values: Object.fromEntries(given.filter((entry) => !fitsLine(entry))),
    others: given.flatMap((entry) => (fitsLine(entry) ? entry.join("=") : [])).join("\n"),
  };
}

/** Returns the names of the settings that differ. Of a password, the page only knows whether there is one. */
export function findChangedSettings(older: ConnectorConfig, newer: ConnectorConfig): string[] {
  const valuesOf = ({ plugin, settings, kept }: ConnectorConfig) =>
    new Map<string, string | true>([
      ["connector.class", plugin],
      ...Object.entries(settings),
      ...kept.map((name) => [name, true] as const),
    ]);
  const [before, now] = [valuesOf(older), valuesOf(newer)];
  return [...new Set([...before.keys(), ...now.keys()])].filter((name) => before.get(name) !== now.get(name)).sort();
}

function settingOfLine(line: string): Entry {
  const equals = line.indexOf("=");
  return [line.slice(0, Math.max(0, equals)).trim(), line.slice(equals + 1).trim()];
}

function secretOf(setting: string): ShellWord {
  return { prefix: `${setting}=`, variable: `SECRET_${setting.toUpperCase().replaceAll(/\W/g, "_")}` };
}

export function buildConnectorRequest(
  { name, plugin, values, others, kept }: Form,
  known: readonly ConnectorSetting[],
): ConnectorRequest {
  const connector = kept === undefined ? name.trim() : name;
  const isPassword = new Set(known.filter(({ type }) => type === "PASSWORD").map((setting) => setting.name));
  const lines = others.split("\n").filter((line) => line.trim() !== "");
  const written = lines.map(settingOfLine);
  const given = [...Object.entries(values), ...written];
  const remaining = kept?.filter((key) => !given.some(([other]) => other === key));
  const wrong = lines.find((_, index) => written[index]?.[0] === "");
  return {
    input: {
      connector,
      plugin,
      settings: Object.fromEntries(given.filter(([key]) => !isPassword.has(key))),
      passwords: Object.fromEntries(given.filter(([key]) => isPassword.has(key))),
      ...(remaining === undefined ? {} : { kept: remaining }),
    },
    command: [
      ...["connect", "add", connector || "NAME", plugin],
      // The page is often shown to others.
      ...given.map(([key, value]) =>
        isPassword.has(key) && !value.startsWith("${") ? secretOf(key) : `${key}=${value}`,
      ),
      ...(remaining ?? []).map(secretOf),
    ],
    problem: wrong === undefined ? undefined : `“${wrong}” is not a setting. Expected name=value.`,
  };
}
