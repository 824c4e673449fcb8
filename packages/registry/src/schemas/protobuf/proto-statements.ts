/**
 * Splits the text of a Protobuf schema into nested statements, and formats them. The text must have been accepted by
 * the parser of `protobufjs`, which does not keep everything that is needed to print it, such as custom options and
 * public imports.
 */

export interface ProtoStatement {
  readonly tokens: readonly string[];
  /** The statements in braces; undefined if the statement ends with a semicolon. */
  readonly body: readonly ProtoStatement[] | undefined;
}

const tokenForm = /\s+|\/\/[^\n]*|\/\*[\s\S]*?\*\/|("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[\w.+-]+|[^\s\w])/g;
const blocks = new Set(["message", "enum", "service", "oneof", "extend", "rpc"]);

export function parseProtoStatements(text: string): readonly ProtoStatement[] {
  const tokens = Array.from(text.matchAll(tokenForm), ([, token]) => token).filter((token) => token !== undefined);
  let at = 0;

  function readBody(): readonly ProtoStatement[] {
    const statements: ProtoStatement[] = [];
    while (at < tokens.length && tokens[at] !== "}") {
      const statement = readStatement();
      if (statement.tokens.length > 0) statements.push(statement);
    }
    at++;
    return statements;
  }

  function readStatement(): ProtoStatement {
    const own: string[] = [];
    // Options may contain braces too.
    let depth = 0;
    while (at < tokens.length) {
      const token = tokens[at++] ?? "";
      if (token === ";" && depth === 0) break;
      if (token === "{" && depth === 0 && isBlock(own)) return { tokens: own, body: readBody() };
      if (token === "{" || token === "[") depth++;
      if (token === "}" || token === "]") depth--;
      own.push(token.startsWith("'") ? requoted(token) : token);
    }
    return { tokens: own, body: undefined };
  }

  return readBody();
}

/** A word such as `message` may also be the type or the name of a field, but then there is a number. */
function isBlock(tokens: readonly string[]): boolean {
  const [first = "", second = "", third = ""] = tokens;
  if (tokens.includes("group") && tokens.includes("=") && first !== "option")
    return second === "group" || first === "group";
  return !tokens.includes("=") && (blocks.has(first) || (blocks.has(second) && third !== ""));
}

function requoted(token: string): string {
  return `"${token
    .slice(1, -1)
    .replaceAll("\\'", "'")
    .replaceAll(/(?<!\\)"/g, '\\"')}"`;
}

export function protoKeywordOf({ tokens }: ProtoStatement): string {
  const [first = "", second = ""] = tokens;
  return first === "export" || first === "local" ? second : first;
}

/** The library does not keep which imports are public. */
export function publicImportsOf(statements: readonly ProtoStatement[]): readonly string[] {
  return statements.flatMap(({ tokens: [keyword, modifier, name = ""] }) =>
    keyword === "import" && modifier === "public" ? name.slice(1, -1) : [],
  );
}

/** Like Confluent's registry: grouped by kind, in the order of these lists, with an empty line between groups. */
const fileOrder = ["syntax edition package", "import", "option", "message enum", "extend", "service"];
const messageOrder = ["reserved", "option", "", "oneof", "extensions", "message enum", "extend"];

/** `movesGroups` sorts groups like other fields and extensions, which changes message indexes. */
export function printProtoStatements(statements: readonly ProtoStatement[], { movesGroups = false } = {}): string {
  return print(statements, fileOrder, "", movesGroups);
}

function print(
  statements: readonly ProtoStatement[],
  order: readonly string[],
  indent: string,
  movesGroups: boolean,
): string {
  const kinds = order.map((kind) => kind.split(" "));
  const kindOf = (statement: ProtoStatement) => {
    const found = kinds.findIndex((words) => words.includes(protoKeywordOf(statement)) && !isField(statement));
    return found === -1 ? order.indexOf("") : found;
  };
  const sections = order.map(() => "");
  const messages = order.indexOf("message enum");
  const last = statements.findLastIndex((each) => isGroup(each) || (each.body && protoKeywordOf(each) === "message"));
  let followsMessage = false;
  for (const [index, statement] of statements.entries()) {
    // A group declares a message, so moving it would change the indexes that records contain.
    const isInPlace: boolean = isGroup(statement)
      ? followsMessage
      : index <= last && protoMessageNamesOf(statement).length > 0;
    const kind = isInPlace && !movesGroups ? messages : kindOf(statement);
    followsMessage ||= isInPlace;
    sections[kind] += printStatement(statement, indent, movesGroups);
  }
  return sections.filter((section) => section !== "").join("\n");
}

const isGroup = ({ tokens, body }: ProtoStatement): boolean =>
  body !== undefined && tokens.includes("group") && tokens.includes("=");

/** The messages that a `message` or the groups of an `extend` declare. */
export function protoMessageNamesOf(statement: ProtoStatement): readonly string[] {
  const { tokens, body } = statement;
  if (body === undefined) return [];
  if (protoKeywordOf(statement) === "message") return tokens.slice(-1);
  if (protoKeywordOf(statement) !== "extend") return [];
  const names = body.filter(isGroup).map((group) => group.tokens[group.tokens.indexOf("=") - 1] ?? "");
  // The parser capitalizes the name of a group.
  return names.map((name) => name.charAt(0).toUpperCase() + name.slice(1));
}

/** Also true for a field whose type is called `message`. */
function isField({ tokens, body }: ProtoStatement): boolean {
  return body === undefined && tokens.includes("=") && !["option", "syntax", "edition"].includes(tokens[0] ?? "");
}

function printStatement(statement: ProtoStatement, indent: string, movesGroups: boolean): string {
  const { tokens, body } = statement;
  // Methods may have an empty block.
  if (body === undefined || (body.length === 0 && tokens[0] === "rpc")) return `${indent}${join(tokens, indent)};\n`;
  const isMessage = protoKeywordOf(statement) === "message" || tokens.includes("group");
  const inner = `${indent}  `;
  const lines = isMessage
    ? print(body, messageOrder, inner, movesGroups)
    : body.map((each) => printStatement(each, inner, movesGroups)).join("");
  return `${indent}${join(tokens, indent)} {\n${lines}${indent}}\n`;
}

const noSpaceBefore = new Set([",", ";", ">", ")", "]", "<", ":"]);
const noSpaceAfter = new Set(["<", "(", "["]);

function join(tokens: readonly string[], indent: string): string {
  const options = tokens.indexOf("[");
  if (options > 0 && tokens[options - 1] !== "=" && tokens.at(-1) === "]" && !tokens.slice(0, options).includes("{")) {
    const list = splitOptions(tokens.slice(options + 1, -1)).map((option) => join(option, indent));
    const start = join(tokens.slice(0, options), indent);
    return list.length === 1
      ? `${start} [${list[0]}]`
      : `${start} [\n${indent}  ${list.join(`,\n${indent}  `)}\n${indent}]`;
  }
  let text = "";
  for (const [index, token] of tokens.entries()) {
    const before = tokens[index - 1];
    const isApart =
      before !== undefined &&
      !noSpaceBefore.has(token) &&
      !noSpaceAfter.has(before) &&
      // `(option).field`
      !(before === ")" && token.startsWith("."));
    text += isApart ? ` ${token}` : token;
  }
  return text;
}

function splitOptions(tokens: readonly string[]): readonly (readonly string[])[] {
  const options: string[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (token === "," && depth === 0) options.push([]);
    else options.at(-1)?.push(token);
  }
  return options;
}
