/**
 * Resolves the names of types by Protobuf's rule: from the innermost scope outwards. The library also searches nested
 * scopes, and the root before the others, so it can choose another type with the same name.
 */
import protobuf from "protobufjs";

type Scope = protobuf.NamespaceBase;

/** Undefined for a scalar, a full name, or a name that is in no enclosing scope. */
export function findTypeInScope(scope: Scope, name: string): protobuf.Type | protobuf.Enum | undefined {
  if (name.startsWith(".") || Object.hasOwn(protobuf.types.basic, name)) return undefined;
  for (let each: Scope | null = scope; each !== null; each = each.parent) {
    let found: protobuf.ReflectionObject | null = each;
    for (const part of name.split(".")) found = found instanceof protobuf.Namespace ? found.get(part) : null;
    if (found instanceof protobuf.Type || found instanceof protobuf.Enum) return found;
  }
  return undefined;
}

/** Gives fields the full names of their types. The library still resolves the names that only it accepts. */
export function qualifyFieldTypes(scope: Scope): void {
  for (const each of [...(scope instanceof protobuf.Type ? scope.fieldsArray : []), ...scope.nestedArray]) {
    if (each instanceof protobuf.Namespace) qualifyFieldTypes(each);
    else if (each instanceof protobuf.Field)
      each.type = findTypeInScope(each.declaringField?.parent ?? scope, each.type)?.fullName ?? each.type;
  }
}
