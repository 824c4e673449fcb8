/** Replaces `${name}` by the value of the variable. Undefined variables stay as they are. `$${name}` is the text `${name}`. */
import { dialectNamed } from "../../common/dialects.ts";
import { sqlTextLengthMax } from "../../common/parser/limits.ts";
import { SqlError } from "../../common/parser/sql-error.ts";

/** Throws an SqlError if the text would become too long. */
export function substituteVariables(
  text: string,
  variables: ReadonlyMap<string, string>,
  { dialect }: { readonly dialect?: string | undefined } = {},
): string {
  let { length } = text;
  // In a dialect with dollar quotes, `$${` begins JSON or an array.
  const pattern = dialectNamed(dialect).hasDollarQuotes ? /(?<!\$)\$\{([^}\s]+)\}/g : /\$\$\{|\$\{([^}\s]+)\}/g;
  return text.replaceAll(pattern, (written, name: string | undefined, offset: number) => {
    const value = name === undefined ? written.slice(1) : (variables.get(name.toUpperCase()) ?? written);
    length += value.length - written.length;
    if (length > sqlTextLengthMax)
      throw new SqlError(
        text,
        offset,
        `With its variables replaced, the text has more than ${sqlTextLengthMax} characters.`,
      );
    return value;
  });
}
