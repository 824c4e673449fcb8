/** Where the tables of topics are: a folder, or a prefix in a bucket of an S3 server. */
import { StartError } from "@samsa/commands/calling";
import { ObjectStoreError } from "@samsa/env";
import { type EnvironmentVariables, parseStoreLocation, type StoreLocation } from "@samsa/stores";

/** `text`: a folder, or s3://BUCKET/PREFIX. Throws `StartError`. */
export function parseTablesLocation(
  text: string,
  environment: EnvironmentVariables = process.env,
  isNewFolderPrivate = false,
): StoreLocation {
  try {
    return parseStoreLocation(text, { environment, isForOtherPrograms: true, isNewFolderPrivate });
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    const isAboutUrl = error.message.startsWith(`${text}:`);
    throw new StartError(isAboutUrl ? `--tables ${error.message}, and https://… for a catalog.` : `${error.message}.`);
  }
}
