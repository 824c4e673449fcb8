/**
 * Lists the exports of a declaration file, and all types that they use, with a line for each member and parameter.
 * A required field may be added to a result but not to an argument, so the direction of each use is followed.
 */
import { parseSync } from "rolldown/utils";
import { input, neverMissing, type Report, required } from "./report.ts";

// biome-ignore lint/suspicious/noExplicitAny: the parser has no types that fit its trees of types
export type Tree = any;

export const declarationsIn = (statement: Tree): Tree[] => {
  const declaration = statement.declaration ?? statement;
  return declaration.declarations ?? (declaration.id ? [declaration] : []);
};

/** Only Samsa creates these objects and users pass them on, so they may get further members. */
const passedOn = /^(World|Clock|FileSystem|(Connector|Source|Sink)Context)$/;

export function addTypes(report: Report, entry: string, source: string): void {
  const statements: Tree[] = parseSync("entry.d.ts", source).program.body;
  const declared = Map.groupBy(statements.flatMap(declarationsIn), ({ id }): string => id.name);
  const visited = new Set<string>();
  // The bundler numbers equal names in the order in which it finds them.
  const stable = (text: string): string => text.replace(/\$\d+\b/g, "");
  const numbered = (path: string, index: number): string => (index === 0 ? path : `${path}#${index + 1}`);

  function addDeclaration(name: string, isInput: boolean): void {
    if (visited.has(`${name} ${isInput}`)) return;
    visited.add(`${name} ${isInput}`);
    for (const [index, tree] of (declared.get(name) ?? []).entries()) {
      const path = numbered(`type ${entry} ${stable(name)}`, index);
      addTypeParameters(path, tree);
      if (tree.type === "TSDeclareFunction") addFunction(path, tree, false);
      else if (tree.type === "TSTypeAliasDeclaration") addType(path, tree.typeAnnotation, isInput);
      else if (tree.type === "VariableDeclarator") addType(path, tree.id.typeAnnotation ?? tree.init, false);
      else {
        const isImplemented = isInput && tree.type === "TSInterfaceDeclaration";
        for (const base of tree.extends ?? (tree.superClass ? [tree.superClass] : []))
          report.add(path, `extends ${textOf(base, () => `${path} extends`, isImplemented)}`);
        addMembers(path, tree.body.body ?? tree.body.members, isImplemented);
      }
    }
  }

  function addTypeParameters(path: string, { typeParameters }: Tree): void {
    for (const [index, tree] of (typeParameters?.params ?? []).entries())
      report.add(
        `${path} <${index + 1}>`,
        textOf(tree, () => `${path} <${index + 1}>`, false),
      );
  }

  function addMembers(path: string, members: readonly Tree[], isInput: boolean): void {
    report.add(path, isInput && input);
    const visible = members.filter(
      ({ key, accessibility }) => key?.type !== "PrivateIdentifier" && accessibility !== "private",
    );
    const nameOf = ({ id, key = id, type }: Tree): string =>
      (key ? source.slice(key.start, key.end) : type).replaceAll(" ", "_");
    for (const [name, overloads] of Map.groupBy(visible, nameOf))
      for (const [index, member] of overloads.entries()) {
        const own = numbered(`${path} ${name}`, index);
        const signature = member.value?.params ? member.value : member;
        report.add(own, member.static && "static", isInput && member.key && !member.optional && required);
        if (signature.params && member.kind !== "get") {
          report.add(own, !isInput && !member.optional && neverMissing);
          addFunction(own, signature, isInput);
        } else
          addType(
            own,
            signature.returnType ?? member.typeAnnotation ?? member.value ?? member.initializer,
            isInput,
            member.optional,
          );
      }
  }

  /** `isInput`: users write the function, so they get its parameters. */
  function addFunction(path: string, tree: Tree, isInput: boolean): void {
    report.add(path, "function", !isInput && input);
    addTypeParameters(path, tree);
    for (const [index, { type, optional, typeAnnotation }] of tree.params.entries()) {
      const own = `${path} (${index + 1})`;
      report.add(own, type === "RestElement" ? "rest" : !isInput && !optional && required);
      addType(own, typeAnnotation, !isInput, optional);
    }
    addType(`${path} returns`, tree.returnType, isInput);
  }

  function addType(path: string, tree: Tree, isInput: boolean, isOptional = false): void {
    if (!tree) return;
    let nested = 0;
    const alternatives = alternativesOf(tree).map((each) => textOf(each, () => numbered(path, nested++), isInput));
    const mayLack = isOptional || alternatives.includes("undefined") || alternatives.includes("null");
    report.add(path, ...alternatives, !isInput && !mayLack && neverMissing);
  }

  /** Objects and functions within the type get lines of their own, at `nextPath()`. */
  function textOf(tree: Tree, nextPath: () => string, isInput: boolean): string {
    if (tree.type === "TSTypeLiteral") {
      addMembers(nextPath(), tree.members, isInput);
      return "{…}";
    }
    if (tree.type === "TSFunctionType") {
      addFunction(nextPath(), tree, isInput);
      return "function";
    }
    if (tree.type === "Identifier") addDeclaration(tree.name, isInput && !passedOn.test(stable(tree.name)));
    const children = Object.values<Tree>(tree)
      .flat()
      .filter((child) => child?.type !== undefined);
    let [text, position] = ["", tree.start];
    for (const child of children.sort((one, other) => one.start - other.start)) {
      text += source.slice(position, child.start).replace(/\/\*.*?\*\//gs, "") + textOf(child, nextPath, isInput);
      position = child.end;
    }
    return stable(text + source.slice(position, tree.end));
  }

  function addExport(name: string, local: string, isTypeOnly: boolean): void {
    const isType = declared.get(local)?.every(({ type }) => /^TS(Interface|TypeAlias)/.test(type));
    report.add(`export ${entry} ${name}`, !isTypeOnly && !isType && "value", stable(local) !== name && stable(local));
    addDeclaration(local, false);
  }

  for (const statement of statements.filter(({ type }) => type === "ExportNamedDeclaration")) {
    for (const { id } of declarationsIn(statement)) addExport(id.name, id.name, false);
    for (const { exported, local, exportKind } of statement.specifiers)
      addExport(exported.name, local.name, exportKind === "type" || statement.exportKind === "type");
  }
}

function alternativesOf(tree: Tree): Tree[] {
  if (tree.type === "TSTypeAnnotation" || tree.type === "TSParenthesizedType")
    return alternativesOf(tree.typeAnnotation);
  return tree.type === "TSUnionType" ? tree.types.flatMap(alternativesOf) : [tree];
}
