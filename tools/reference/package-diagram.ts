/** The diagram of the packages, derived from the import table on the same page. */

const diagramBlock = /(?<=<!-- package diagram[^>]*-->\n```mermaid\n)[^`]*(?=```)/;

/** Imports that also exist through another package are left out, because the diagram would be unreadable with them. */
export function withPackageDiagram(page: string): string {
  const rows = /<!-- import table -->\s*```\n([^`]*)```/.exec(page)?.[1];
  if (rows === undefined || !diagramBlock.test(page))
    throw new Error("Expected an import table and a package diagram in docs/internals/architecture.md.");
  const imports = new Map(
    Array.from(rows.matchAll(/^(\S+) +→ (.+)$/gm), ([, name = "", list = ""]) => [
      name,
      list === "nothing" ? [] : list.split(" "),
    ]),
  );
  const reaches = (from: string, to: string): boolean =>
    (imports.get(from) ?? []).some((next) => next === to || reaches(next, to));
  const lines = [...imports].flatMap(([name, all]) => {
    const direct = all.filter((each) => !all.some((other) => reaches(other, each)));
    return direct.length === 0 ? [] : [`  ${name} --> ${direct.join(" & ")}\n`];
  });
  return page.replace(diagramBlock, `flowchart TD\n${lines.join("")}`);
}
