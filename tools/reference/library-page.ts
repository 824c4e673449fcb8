/** The reference of one entry point, from its bundled declarations: its exports, and all types that they use. */
import { parseSync } from "rolldown/utils";
import { declarationsIn, type Tree } from "../api-report/types.ts";
import { code, description, page, table } from "./markdown.ts";

const guides: Readonly<Record<string, string>> = {
  index: "testing",
  connect: "custom-connectors",
  sql: "sql-programs",
};

/** The bundler numbers equal names. */
const unnumbered = (text: string): string => text.replaceAll(/\$\d+\b/g, "");
const nameOf = ({ id }: Tree): string => unnumbered(id.name);
const isValue = ({ type }: Tree): boolean => type === "TSDeclareFunction" || type === "VariableDeclarator";
const isPublic = ({ key, accessibility }: Tree): boolean => key?.type !== "PrivateIdentifier" && !accessibility;

/** Returns the members of a class, an interface, or the objects in a type. */
function membersOf(tree: Tree): Tree[] {
  if (tree.typeAnnotation) return membersOf(tree.typeAnnotation);
  return tree.types?.flatMap(membersOf) ?? tree.members ?? tree.body?.body ?? tree.body?.members ?? [];
}

export function libraryPage(entry: string, source: string): string {
  const { program, comments } = parseSync("entry.d.ts", source);
  const statements: Tree[] = program.body;
  const commentsByTarget = new Map(
    comments
      .filter(({ type }) => type === "Block")
      .map(({ end, value }) => [end + source.slice(end).search(/\S/), value]),
  );

  function commentOf({ start }: Tree): string {
    const text = (commentsByTarget.get(start) ?? "").replaceAll(/^\s*\*/gm, "").replace("@deprecated", "Deprecated:");
    const prose = text
      .replaceAll(/```.*?```/gs, "")
      .replaceAll(/\s+/g, " ")
      .trim();
    return prose && description(entry, prose);
  }

  function signatureOf({ start, end }: Tree): string {
    const text = unnumbered(source.slice(start, end)).replaceAll(/\/\*.*?\*\/|\b(?:declare|readonly|function) /gs, "");
    const line = text
      .replaceAll(/\s+/g, " ")
      .replaceAll("; }", " }")
      .replace(/[; ]+$/, "");
    return code(line.includes("`") ? `\` ${line} \`` : line);
  }

  const declarations = statements
    .flatMap((statement) => declarationsIn(statement).map((tree) => ({ ...tree, comment: commentOf(statement) })))
    .sort((one, other) => nameOf(one).localeCompare(nameOf(other), "en"));
  const exports = statements
    .filter(({ type }) => type === "ExportNamedDeclaration")
    .flatMap((each) => [...declarationsIn(each).map(({ id }) => ({ exported: id, local: id })), ...each.specifiers]);
  const isExported = ({ id }: Tree): boolean => exports.some(({ local }) => local.name === id.name);

  function sectionOf(tree: Tree): string[] {
    if (tree.type === "VariableDeclarator" && membersOf(tree.id).length > 0)
      return [
        `### ${nameOf(tree)}`,
        tree.comment,
        table(
          ["constant"],
          membersOf(tree.id).map((member) => [signatureOf(member)]),
        ),
      ];
    const head = signatureOf({ start: tree.start, end: tree.body?.start ?? tree.end });
    const members = membersOf(tree).filter(isPublic);
    // An overload without a comment has that of the previous one.
    const rows = members.map((member, index) => {
      const overloads = members.slice(0, index + 1).filter(({ key }) => key?.name === member.key?.name);
      return [
        signatureOf(member),
        commentOf(member) || (member.key?.name && overloads.map(commentOf).findLast(Boolean)) || "",
      ];
    });
    return [
      `### ${nameOf(tree)}`,
      isExported(tree) ? head : `${head} (not exported)`,
      tree.comment,
      table(["member", "description"], tree.body ? rows : rows.filter(([, comment]) => comment)),
    ];
  }

  const values = declarations.filter((tree) => isValue(tree) && isExported(tree));
  const types = declarations.filter((tree) => !values.includes(tree));
  const aliases = exports.flatMap(({ exported, local }) => {
    const tree = declarations.find(({ id }) => id.name === local.name);
    if (tree === undefined) return [[code(exported.name), "the export of [`samsa/client`](client.md)"]];
    return nameOf(tree) === exported.name ? [] : [[code(exported.name), code(nameOf(tree))]];
  });
  const linkTo = (tree: Tree): string => `[${nameOf(tree)}](#${nameOf(tree).toLowerCase()})`;
  const titled = (title: string, body: string): string => body && `## ${title}\n\n${body}`;
  const links = (matches: (tree: Tree) => boolean): string =>
    [...new Set(types.filter(matches).map(linkTo))].join(", ");
  return page(code(entry === "index" ? "samsa" : `samsa/${entry}`), [
    `All exports, and the types that they use. [The guide](../../develop/${guides[entry] ?? entry}.md) has examples.`,
    titled(
      "Index of classes",
      links(({ type }) => type === "ClassDeclaration"),
    ),
    titled(
      "Index of options",
      links((tree) => nameOf(tree).endsWith("Options")),
    ),
    titled(
      "Functions and constants",
      table(
        ["export", "description"],
        values.map((tree) => [signatureOf(tree), tree.comment || description(nameOf(tree), undefined)]),
      ),
    ),
    titled("Re-exports", table(["export", "is"], aliases)),
    titled("Classes and types", types.flatMap(sectionOf).filter(Boolean).join("\n\n")),
  ]);
}
