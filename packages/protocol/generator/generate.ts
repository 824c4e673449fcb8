/** Generates all files from the facts, and compares them with the existing ones. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { coordinatorRecordsFile } from "./coordinator-records-file.ts";
import { messageFile } from "./message-file.ts";
import { recordFieldsFile } from "./record-fields-file.ts";
import { kebab, readSchemas } from "./schema.ts";
import { apiKeysFile, configKeysFile, errorsFile } from "./tables.ts";

export const packageFolder = join(import.meta.dirname, "..");
/** These folders contain only generated files. */
const generatedFolders = ["src/messages", "src/generated"];

/** Contents by path within the package. */
export type Files = ReadonlyMap<string, string>;

export function generate(): Files {
  const messages = readSchemas();
  return new Map([
    ...messages.map((message) => [`src/messages/${kebab(message.name)}.ts`, messageFile(message)] as const),
    ["src/generated/errors.ts", errorsFile()],
    ["src/generated/api-keys.ts", apiKeysFile(messages)],
    ["src/generated/config-keys.ts", configKeysFile()],
    ["src/generated/record-fields.ts", recordFieldsFile(messages)],
    ["src/generated/coordinator-records.ts", coordinatorRecordsFile(messages)],
  ]);
}

/** Returns the existing files in the folders that `generate` fills. */
export function existingGeneratedFiles(): Files {
  const paths = generatedFolders
    .filter((folder) => existsSync(join(packageFolder, folder)))
    .flatMap((folder) => readdirSync(join(packageFolder, folder)).map((file) => `${folder}/${file}`));
  return new Map(paths.map((path) => [path, readFileSync(join(packageFolder, path), "utf8")]));
}

export interface Differences {
  /** Files that must be written. */
  readonly stale: readonly string[];
  /** Files that are no longer generated and must be deleted. */
  readonly orphaned: readonly string[];
}

export function differences(expected: Files, present: Files): Differences {
  const stale = [...expected].filter(([path, text]) => text !== present.get(path));
  const orphaned = [...present.keys()].filter((path) => !expected.has(path));
  return { stale: stale.map(([path]) => path), orphaned };
}
