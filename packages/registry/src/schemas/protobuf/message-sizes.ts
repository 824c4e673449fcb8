/** Limits the fields of messages before they are parsed, because the parser's time grows with the square of their number. */
import protobuf from "protobufjs";
import { InvalidSchema } from "../schema.ts";

/** For a single message, which then takes about two seconds. Several large ones share the limit. */
const fieldsMax = 5000;

interface Block {
  statements: number;
}

/** Throws InvalidSchema. */
export function checkMessageSizes(texts: readonly string[]): void {
  const extensions: Block = { statements: 0 };
  let steps = 0;
  for (const text of texts) {
    /** Undefined for blocks without fields, such as enums and the values of options. */
    const blocks: (Block | undefined)[] = [];
    let statement: string[] = [];
    for (const token of tokensOf(text)) {
      if (token !== "{" && token !== "}" && token !== ";") {
        statement.push(token);
        continue;
      }
      const block = blocks.at(-1);
      if (block !== undefined && token !== "}" && statement.length > 0) steps += block.statements++;
      if (token === "}") blocks.pop();
      if (token === "{") blocks.push(blockOf(statement, block, extensions));
      statement = [];
    }
  }
  if (steps > fieldsMax ** 2 / 2)
    throw new InvalidSchema(
      `the messages are too large: a message may have at most ${fieldsMax} fields, and fewer if the schema has several large ones`,
    );
}

function blockOf(head: readonly string[], outer: Block | undefined, extensions: Block): Block | undefined {
  if (head[0] === "oneof") return outer;
  if (head[0] === "extend") return extensions;
  return head.includes("message") || head.includes("group") ? { statements: 0 } : undefined;
}

/** Ends at an invalid token, which the parser reports. */
function* tokensOf(text: string): Generator<string> {
  const { next } = protobuf.tokenize(text, false);
  try {
    for (let token = next(); token !== null; token = next())
      // The content of a string follows its quote.
      if (token === '"' || token === "'") for (let left = 2; left > 0; left--) next();
      else yield token;
  } catch {
    return;
  }
}
