/**
 * The upgrade steps in CHANGELOG.md. The API check accepts a break only if it names one of these steps by its title.
 */

/** A step is an item of a list that begins with its title in bold: `- **Title.** What to do.` */
const step = /^- \*\*(.+?)\.?\*\* +\S/gm;

/** In the files of `api/`, this prefix comes before the title of a step. */
export const stepPrefix = "Step: ";

const stepsHeadingOf = (release: string): string => `Upgrading from ${release}`;

/** Returns the titles, without their final full stop, of the steps in the section "Upgrading from RELEASE". */
export function stepTitlesOf(changelog: string, release: string): ReadonlySet<string> {
  const sections = changelog.replaceAll("\r\n", "\n").split(/^#{1,3} /m);
  const section = sections.find((text) => text.startsWith(`${stepsHeadingOf(release)}\n`)) ?? "";
  return new Set(Array.from(section.matchAll(step), ([, title = ""]) => title));
}

/** Returns an error if the changelog lacks the step with this title. */
export function checkStep(changelog: string, release: string, title: string): string | undefined {
  if (stepTitlesOf(changelog, release).has(title)) return undefined;
  return `CHANGELOG.md has no step "${title}" in "${stepsHeadingOf(release)}".`;
}
