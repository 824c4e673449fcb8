/** The reference of one entry point: its main class, then its functions, other classes and types. */
import type { Documented, Export, LibraryExports } from "./library-exports.ts";
import { code, description, page, table } from "./markdown.ts";

const guides: Readonly<Record<string, string>> = {
  index: "testing",
  connect: "custom-connectors",
  sql: "sql-programs",
  live: "live-queries",
  react: "live-queries",
};

/** The other entry points begin with a function. */
const mainClasses: Readonly<Record<string, string>> = {
  client: "Kafka",
  streams: "Builder",
  sql: "Sql",
  registry: "Registry",
};

const signatureOf = ({ signature }: Documented): string =>
  code(signature.includes("`") ? `\` ${signature} \`` : signature);
const descriptionOf = ({ name, description: text }: Documented): string => text && description(name, text);
const joined = (blocks: readonly string[]): string => blocks.filter(Boolean).join("\n\n");
const titled = (title: string, body: string): string => body && `## ${title}\n\n${body}`;

function examplesOf({ examples }: Documented): string[] {
  return examples.map((example) => `\`\`\`ts\n${example}\n\`\`\``);
}

function tableOf(title: string, items: readonly Documented[]): string {
  const rows = items.map((item) => [signatureOf(item), descriptionOf(item)]);
  const examples = items.flatMap((item) =>
    examplesOf(item).map((block) => `Example of ${code(item.name)}:\n\n${block}`),
  );
  return joined([table([title, "description"], rows), ...examples]);
}

function sectionOf(item: Export, level = "###"): string {
  const head = [`${level} ${item.name}`, signatureOf(item), descriptionOf(item), ...examplesOf(item)];
  return joined([...head, tableOf("member", item.members)]);
}

export function libraryPage(entry: string, { exports, aliases }: LibraryExports): string {
  const main = exports.find(({ name }) => name === mainClasses[entry]);
  const others = (kind: Export["kind"]): Export[] => exports.filter((item) => item.kind === kind && item !== main);
  const links = (title: string, items: readonly Export[]): string =>
    items.length === 0 ? "" : `${title}: ${items.map(({ name }) => `[${name}](#${name.toLowerCase()})`).join(", ")}.`;
  const originalOf = (name: string | undefined): string =>
    name ? code(name) : "the export of [`samsa/client`](client.md)";
  return page(code(entry === "index" ? "samsa" : `samsa/${entry}`), [
    `All exports, with the texts that your editor shows. Start with [the guide](../../develop/${guides[entry] ?? entry}.md).`,
    links("Classes", [...(main ? [main] : []), ...others("class")]),
    main ? sectionOf(main, "##") : "",
    titled("Functions and constants", tableOf("export", others("value"))),
    titled("Classes", joined(others("class").map((item) => sectionOf(item)))),
    titled(
      "Types",
      joined([
        links(
          "Options",
          exports.filter(({ name }) => name.endsWith("Options")),
        ),
        ...others("type").map((item) => sectionOf(item)),
      ]),
    ),
    titled(
      "Re-exports",
      table(
        ["export", "is"],
        aliases.map(({ name, original }) => [code(name), originalOf(original)]),
      ),
    ),
  ]);
}
