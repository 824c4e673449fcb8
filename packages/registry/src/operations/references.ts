/** References between schemas: the texts that a schema needs, and the schemas that refer to it. */

import { formatQualifiedSubject, normalizeSubjectName, parseQualifiedSubject } from "../records/subject-name.ts";
import { RegistryError } from "../registry-error.ts";
import type { SchemaReference } from "../schemas/index.ts";
import type { RegistryState } from "../state/registry-state.ts";
import type { SchemaVersion, SchemaWithId } from "../state/stored-schema.ts";

/** The maximum number of direct and indirect references. */
const dependenciesMax = 1000;
/** The version number with which clients request the latest version. */
const latest = -1;

/** The name of a subject without a context is in the context of the schema that refers to it. */
function referredSubject(context: string, name: string): string {
  return name.startsWith(":.") ? normalizeSubjectName(name) : formatQualifiedSubject({ context, subject: name });
}

/** Returns the references with the numbers of their versions. Throws if one of them does not exist. */
export function resolveReferences(
  state: RegistryState,
  context: string,
  references: readonly SchemaReference[],
): SchemaReference[] {
  return references.map((reference) => ({ ...reference, version: referredVersion(state, context, reference).version }));
}

function referredVersion(state: RegistryState, context: string, reference: SchemaReference): SchemaVersion {
  const { name, subject, version } = reference;
  const stored = referredSubject(context, subject);
  const found =
    version === latest
      ? state.versionsOf(stored).findLast(({ isDeleted }) => !isDeleted)
      : state.version(stored, version);
  if (found !== undefined) return found;
  const which = version === latest ? "" : ` version ${version}`;
  throw new RegistryError(42201, `The schema refers to "${name}", but the subject ${subject}${which} does not exist.`);
}

/** Returns the texts of all schemas that are needed, also indirectly, by the names of their references. */
export function collectReferencedSchemaTexts(
  state: RegistryState,
  context: string,
  references: readonly SchemaReference[],
): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  const begun = new Set<string>();
  const add = (from: string, needed: readonly SchemaReference[]): void => {
    for (const reference of needed) {
      if (begun.has(reference.name)) continue;
      if (begun.add(reference.name).size > dependenciesMax)
        throw new RegistryError(42201, `A schema can depend on at most ${dependenciesMax} other schemas.`);
      const { subject, identified } = referredVersion(state, from, reference);
      add(parseQualifiedSubject(subject).context, identified.content.references);
      texts.set(reference.name, identified.content.schema);
    }
  };
  add(context, references);
  return texts;
}

/** Returns the schemas that refer to one of the versions. `areDeletedCounted`: also if all of their own are deleted. */
export function findReferencingSchemas(
  state: RegistryState,
  versions: readonly SchemaVersion[],
  { areDeletedCounted }: { readonly areDeletedCounted: boolean },
): SchemaWithId[] {
  const requested = new Set(versions.map(({ subject, version }) => `${version} ${subject}`));
  const found: SchemaWithId[] = [];
  for (const context of state.contexts)
    for (const schema of state.schemasOf(context)) {
      const { references } = schema.content;
      const refers = references.some(({ subject, version }) =>
        requested.has(`${version} ${referredSubject(context, subject)}`),
      );
      if (refers && (areDeletedCounted || [...schema.versions].some(({ isDeleted }) => !isDeleted))) found.push(schema);
    }
  return found;
}
