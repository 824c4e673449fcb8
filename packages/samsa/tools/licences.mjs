/** Lists the third-party libraries in a bundle: with their licences, which must be distributed with it, and for scanners. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./bundling.mjs";

const packagePath = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const copyrightLine = /^[ \t]*Copyright .*\r?\n/gm;

/** @param {readonly string[]} paths of the bundled files, relative to the repository's root */
export function licencesOf(paths) {
  // Many libraries have the same terms, which follow the list of their names and copyright notices once.
  const byTerms = new Map();
  for (const { title, text } of packagesOf(paths).map(licenceOf)) {
    const notices = (text.match(copyrightLine) ?? []).map((line) => `  ${line.trim()}\n`).join("");
    const terms = text.replace(copyrightLine, "");
    const words = terms.replace(/\W+/g, " ").trim();
    const { owners = "", first = terms } = byTerms.get(words) ?? {};
    byTerms.set(words, { owners: `${owners}${title}\n${notices}`, first });
  }
  return Array.from(byTerms.values(), ({ owners, first }) => `${owners}\n${first.trim()}\n`).join("\n");
}

/**
 * A CycloneDX document. It has no time and no serial number, so that builds are reproducible.
 * @param {readonly string[]} paths as for `licencesOf`
 */
export function billOfMaterialsOf(paths) {
  const own = { ...componentOf("."), type: "application" };
  const libraries = new Map(
    packagesOf(paths)
      .map(componentOf)
      .map((each) => [each.purl, each]),
  );
  const document = {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: own },
    components: [...libraries.values()],
    dependencies: [{ ref: own.purl, dependsOn: [...libraries.keys()] }],
  };
  return `${JSON.stringify(document)}\n`;
}

/** @param {string} path */
function componentOf(path) {
  const { name, version, license } = manifestOf(path);
  const purl = `pkg:npm/${name.replace("@", "%40")}@${encodeURIComponent(version)}`;
  const licenses = typeof license === "string" ? [{ expression: license }] : [];
  return { type: "library", "bom-ref": purl, name, version, purl, licenses };
}

/** @param {readonly string[]} paths */
function packagesOf(paths) {
  return [...new Set(paths.flatMap((path) => packagePath.exec(path) ?? []))].sort();
}

/** @param {string} path */
function manifestOf(path) {
  return JSON.parse(readFileSync(join(root, path, "package.json"), "utf8"));
}

/** @param {string} path */
function licenceOf(path) {
  const { name, version, license } = manifestOf(path);
  // The Unlicense does not have to be included.
  const text = license === "Unlicense" ? "" : licenceText(join(root, path), license);
  return { title: `${name} ${version}, ${license}`, text };
}

/** @param {string} directory @param {string} license */
function licenceText(directory, license) {
  const files = readdirSync(directory);
  const file = files.find((entry) => /^licen[cs]e/i.test(entry));
  if (file !== undefined) return readFileSync(join(directory, file), "utf8");
  // Some packages have their licence only at the end of the readme.
  const readme = files.find((entry) => /^readme/i.test(entry));
  const [, text] = readme === undefined ? [] : readFileSync(join(directory, readme), "utf8").split(/^#+ licen[cs]e$/im);
  // Its text is the same for everyone, and it is also our own licence.
  if (text === undefined && license === "Apache-2.0") return readFileSync(join(root, "LICENSE"), "utf8");
  if (text === undefined) throw new Error(`${directory} does not say its licence`);
  return text.trimStart();
}
