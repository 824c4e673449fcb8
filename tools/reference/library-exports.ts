/** Reads the exports of one entry point from its bundled declarations, with their doc comments. */
import { parseSync } from "rolldown/utils";
import { declarationsIn, type Tree } from "../api-report/types.ts";

export interface Documented {
  readonly name: string;
  readonly signature: string;
  /** The comment without its examples; empty if there is none. */
  readonly description: string;
  /** The code of each `@example`. */
  readonly examples: readonly string[];
}

export interface Member extends Documented {
  readonly isMethod: boolean;
  /** Whether it is optional and a number, a boolean or one of several words, so that some value applies without it. */
  readonly needsDefault: boolean;
}

export interface Export extends Documented {
  readonly kind: "class" | "value" | "type";
  /** With those of base types that are not exported. */
  readonly members: readonly Member[];
}

export interface LibraryExports {
  readonly exports: readonly Export[];
  /** Further names of exports. `original` is undefined for those of the client. */
  readonly aliases: readonly { readonly name: string; readonly original: string | undefined }[];
}

/** The bundler numbers equal names. */
const unnumbered = (text: string): string => text.replaceAll(/\$\d+\b/g, "");
const isPublic = ({ key, accessibility }: Tree): boolean => key?.type !== "PrivateIdentifier" && !accessibility;
const kinds: Readonly<Record<string, Export["kind"]>> = {
  ClassDeclaration: "class",
  TSDeclareFunction: "value",
  VariableDeclarator: "value",
};

export function readExports(source: string): LibraryExports {
  const { program, comments } = parseSync("entry.d.ts", source);
  const statements: Tree[] = program.body;
  const commentsByTarget = new Map(
    comments
      .filter(({ type }) => type === "Block")
      .map(({ end, value }) => [end + source.slice(end).search(/\S/), value]),
  );
  const declarations: Tree[] = statements.flatMap((statement) =>
    declarationsIn(statement).map((tree) => ({ ...tree, commentAt: statement.start })),
  );
  const specifiers: Tree[] = statements
    .filter(({ type }) => type === "ExportNamedDeclaration")
    .flatMap((each) => [...declarationsIn(each).map(({ id }) => ({ exported: id, local: id })), ...each.specifiers]);
  const isExported = ({ id }: Tree): boolean => specifiers.some(({ local }) => local.name === id.name);
  const declared = (name: string | undefined): Tree => declarations.find(({ id }) => id.name === name);

  function commentOf(start: number): Pick<Documented, "description" | "examples"> {
    const text = (commentsByTarget.get(start) ?? "").replaceAll(/^ *\* ?/gm, "");
    const [prose = "", ...examples] = text.split(/^@example$/m);
    return {
      description: prose
        .replaceAll(/```.*?```/gs, "")
        .replaceAll(/\s+/g, " ")
        .trim(),
      examples: examples.map((example) => example.trim()),
    };
  }

  function signatureOf(start: number, end: number): string {
    return unnumbered(source.slice(start, end))
      .replaceAll(/\/\*.*?\*\/|\b(?:declare|readonly|function) /gs, "")
      .replaceAll(/\s+/g, " ")
      .replaceAll("; }", " }")
      .replace(/[; ]+$/, "");
  }

  /** Returns the members of a class, an interface, or the objects in a type. */
  function membersIn(tree: Tree): Tree[] {
    if (tree.typeAnnotation) return membersIn(tree.typeAnnotation);
    const bases = (tree.extends ?? [{ expression: tree.superClass }])
      .map(({ expression }: Tree) => declared(expression?.name))
      .filter((base: Tree) => base !== undefined && !isExported(base));
    const own = tree.types?.flatMap(membersIn) ?? tree.members ?? tree.body?.body ?? [];
    return [...bases.flatMap(membersIn), ...own];
  }

  function isScalar(tree: Tree): boolean {
    if (tree?.typeAnnotation) return isScalar(tree.typeAnnotation);
    if (tree?.type === "TSTypeReference") return isScalar(declared(tree.typeName.name));
    if (tree?.type === "TSUnionType") return tree.types.some(isScalar);
    return /^TS(NumberKeyword|BooleanKeyword|LiteralType)$/.test(tree?.type);
  }

  function membersOf(tree: Tree): Member[] {
    const members = membersIn(tree).filter(isPublic);
    return members.map((member, index) => {
      const { start, end, key, computed, optional, kind } = member;
      // An overload without a comment has that of the previous one.
      const overloads = members.slice(0, index + 1).filter((each) => key?.name && each.key?.name === key.name);
      const { description = "" } =
        overloads.map((each) => commentOf(each.start)).findLast((each) => each.description) ?? {};
      const comment = commentOf(start);
      return {
        name: computed ? "" : (key?.name ?? ""),
        signature: signatureOf(start, end),
        description: comment.description || description,
        examples: comment.examples,
        isMethod: kind === "method" && !computed,
        needsDefault: optional === true && isScalar(member.typeAnnotation),
      };
    });
  }

  const exports = declarations.filter(isExported).map((tree) => ({
    name: unnumbered(tree.id.name),
    kind: kinds[tree.type] ?? "type",
    signature: signatureOf(tree.start, tree.body?.start ?? tree.end),
    ...commentOf(tree.commentAt),
    // The signature of an alias already shows all its members.
    members: membersOf(tree).filter(({ description }) => tree.body || description),
  }));
  const aliases = specifiers
    .map(({ exported, local }) => ({ name: exported.name, original: declared(local.name) && unnumbered(local.name) }))
    .filter(({ name, original }) => name !== original);
  return { exports: exports.sort((one, other) => one.name.localeCompare(other.name, "en")), aliases };
}
