/** Generates all files from the facts, and compares them with the existing ones. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { generateCoordinatorRecordsFile } from "./coordinator-records-file.ts";
import { generateKernelsFile } from "./kernels-file.ts";
import { generateMessageFile } from "./message-file.ts";
import { generateRecordFieldsFile } from "./record-fields-file.ts";
import { readMessageSchemas, toKebabCase } from "./schema.ts";
import { generateApiKeysFile, generateConfigKeysFile, generateErrorsFile } from "./tables.ts";

export const protocolPackageFolder = join(import.meta.dirname, "..");
/** These folders contain only generated files. */
const generatedFolders = ["src/messages", "src/generated"];

/** Contents by path within the package. */
export type GeneratedFiles = ReadonlyMap<string, string>;

export function generateProtocolFiles(): GeneratedFiles {
  const messages = readMessageSchemas();
  return new Map([
    ...messages.map(
      (message) => [`src/messages/${toKebabCase(message.name)}.ts`, generateMessageFile(message)] as const,
    ),
    ["src/generated/kernels-wasm.ts", generateKernelsFile()],
    ["src/generated/errors.ts", generateErrorsFile()],
    ["src/generated/api-keys.ts", generateApiKeysFile(messages)],
    ["src/generated/config-keys.ts", generateConfigKeysFile()],
    ["src/generated/record-fields.ts", generateRecordFieldsFile(messages)],
    ["src/generated/coordinator-records.ts", generateCoordinatorRecordsFile(messages)],
  ]);
}

/** Returns the existing files in the folders that `generate` fills. */
export function existingGeneratedFiles(): GeneratedFiles {
  const paths = generatedFolders
    .filter((folder) => existsSync(join(protocolPackageFolder, folder)))
    .flatMap((folder) => readdirSync(join(protocolPackageFolder, folder)).map((file) => `${folder}/${file}`));
  return new Map(paths.map((path) => [path, readFileSync(join(protocolPackageFolder, path), "utf8")]));
}

export interface GeneratedFileDifferences {
  /** Files that must be written. */
  readonly stale: readonly string[];
  /** Files that are no longer generated and must be deleted. */
  readonly orphaned: readonly string[];
}

export function compareGeneratedFiles(expected: GeneratedFiles, present: GeneratedFiles): GeneratedFileDifferences {
  const stale = [...expected].filter(([path, text]) => text !== present.get(path));
  const orphaned = [...present.keys()].filter((path) => !expected.has(path));
  return { stale: stale.map(([path]) => path), orphaned };
}
