/**
 * Returns the same statements for equivalent schemas: imports and options are sorted, and type names are fully
 * qualified.
 */
import protobuf from "protobufjs";
import { isMapEntry } from "./map-entries.ts";
import { type ProtoStatement, protoKeywordOf } from "./proto-statements.ts";
import type { ScopedRoot } from "./type-names.ts";

export function normalizeProto(
  statements: readonly ProtoStatement[],
  root: ScopedRoot,
  packageName: string,
): readonly ProtoStatement[] {
  const scope = packageName === "" ? root : (root.lookup(packageName) as protobuf.NamespaceBase);
  return within(statements, scope);
}

function within(statements: readonly ProtoStatement[], scope: protobuf.NamespaceBase): readonly ProtoStatement[] {
  const named = statements.map((statement): ProtoStatement => {
    const { tokens, body } = statement;
    const inner = body === undefined ? undefined : within(body, scopeOf(statement, scope));
    return {
      tokens: ["option", "import", "package"].includes(protoKeywordOf(statement)) ? tokens : inFull(tokens, scope),
      body: inner,
    };
  });
  const isSorted = (statement: ProtoStatement) => ["option", "import"].includes(protoKeywordOf(statement));
  const sorted = named.filter(isSorted).sort((a, b) => (a.tokens.join(" ") < b.tokens.join(" ") ? -1 : 1));
  return [...sorted, ...named.filter((statement) => !isSorted(statement))];
}

function scopeOf(statement: ProtoStatement, scope: protobuf.NamespaceBase): protobuf.NamespaceBase {
  const { tokens } = statement;
  const name = protoKeywordOf(statement) === "message" ? tokens.at(-1) : tokens[1] === "group" ? tokens[2] : undefined;
  const found = name === undefined ? null : scope.get(name);
  return found instanceof protobuf.Type ? found : scope;
}

/** The name of a type comes before the name of the field, or is in brackets. */
function inFull(tokens: readonly string[], scope: protobuf.NamespaceBase): readonly string[] {
  const end = tokens.indexOf("=");
  const root = scope.root as ScopedRoot;
  return tokens.map((token, index) => {
    const isType = end === -1 ? tokens[index + 1] === ")" || tokens[index - 1] === "extend" : index < end - 1;
    if (!isType || !/^\.?[A-Za-z_]/.test(token)) return token;
    const found = root.findType(scope, token, root.file) ?? scope.lookup(token, [protobuf.Type, protobuf.Enum]);
    return found === null || isMapEntry(found) ? token : (found as protobuf.ReflectionObject).fullName;
  });
}
