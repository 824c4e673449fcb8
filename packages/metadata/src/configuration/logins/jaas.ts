/**
 * Parses Java's login configuration (JAAS): `MODULE required username="a" password="b";`, either alone in
 * `sasl.jaas.config` or in the named sections of a file. Follows Kafka's own parser.
 */
import { JaasTokenizer } from "./jaas-tokens.ts";

export interface LoginModule {
  /** The name of a Java class, which is only an identifier here. */
  readonly name: string;
  readonly options: ReadonlyMap<string, string>;
}

const flags = ["required", "requisite", "sufficient", "optional"];

/** Parses the value of `sasl.jaas.config`. Throws `ConfigurationError` with the position, but never the text. */
export function parseJaasConfig(text: string): LoginModule {
  const tokens = new JaasTokenizer(text, "property");
  const module = loginModule(tokens, "property");
  if (tokens.next.kind !== "end") throw tokens.error("the end, because only one login module is allowed,");
  return module;
}

/** Parses a file into its sections by name. Throws `ConfigurationError` with the position, but never the text. */
export function parseJaasFile(text: string): ReadonlyMap<string, readonly LoginModule[]> {
  const tokens = new JaasTokenizer(text, "file");
  const sections = new Map<string, readonly LoginModule[]>();
  while (tokens.next.kind !== "end") {
    if (sections.has(tokens.next.text)) throw tokens.error("a section with another name");
    const { text: name } = tokens.take();
    tokens.takeSign("{", "{");
    const modules: LoginModule[] = [];
    while (!tokens.isNext("}")) modules.push(loginModule(tokens, "file"));
    tokens.take();
    tokens.takeSign(";", "; after the section");
    sections.set(name, modules);
  }
  return sections;
}

/** Formats the module so that `parseJaasConfig` can read it. */
export function formatLoginModule({ name, options }: LoginModule): string {
  const quoted = (text: string) =>
    `"${text.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n").replaceAll("\r", "\\r")}"`;
  const pairs = [...options].map(([key, value]) => ` ${quoted(key)}=${quoted(value)}`);
  return `${quoted(name)} required${pairs.join("")};`;
}

function loginModule(tokens: JaasTokenizer, form: "property" | "file"): LoginModule {
  // Files only have double quotes.
  const isText = () =>
    tokens.next.kind === "word" ||
    (tokens.next.kind === "quoted" && (form === "property" || tokens.next.quote === '"'));
  const take = (expected: string) => {
    if (!isText()) throw tokens.error(expected);
    return tokens.take().text;
  };
  if (isText() && tokens.next.text === "") throw tokens.error("the name of a login module");
  const name = take("the name of a login module");
  if (!isText() || !flags.includes(tokens.next.text.toLowerCase())) throw tokens.error("the word required");
  tokens.take();
  const options = new Map<string, string>();
  while (!tokens.isNext(";")) {
    const key = take("name=value or a final ; (names with other characters than letters and digits must be quoted)");
    tokens.takeSign("=", "= after the name");
    if (/\$\{[^}]*\}/.test(tokens.next.text) && form === "file")
      throw tokens.error("a value without placeholders (system properties are not available)");
    options.set(key, take("a value (it must be quoted if it does not start with a letter)"));
  }
  tokens.take();
  return { name, options };
}
