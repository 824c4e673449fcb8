/** The options in a value of `sasl.jaas.config`. The module's name and the final semicolon may be missing. */
export function parseJaasOptions(text: string): ReadonlyMap<string, string> {
  const pairs = text.matchAll(/(?<![\w.])([\w.]+)\s*=\s*(?:(["'])((?:(?!\2)[^\\]|\\.)*)\2|([^\s;"]+))/gs);
  return new Map(
    Array.from(pairs, ([, key = "", , quoted, bare = ""]) => [key, quoted?.replaceAll(/\\(.)/gs, "$1") ?? bare]),
  );
}
