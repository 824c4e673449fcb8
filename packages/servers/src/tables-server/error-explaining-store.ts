/** Names the setting that is probably wrong when an S3 server refuses a request, before the server's own words. */
import { type ObjectContent, type ObjectStore, ObjectStoreError, type StoredObject } from "@samsa/env";

/** S3's error codes, which are in the messages. */
const settings: readonly (readonly [codes: RegExp, setting: string])[] = [
  [/\bNoSuchBucket\b|\bInvalidBucketName\b/, "--tables (samsa.tables.location) names a bucket that does not exist"],
  [/\bInvalidAccessKeyId\b|\bXAdminUserNotFound\b/, "AWS_ACCESS_KEY_ID is wrong"],
  [/\bSignatureDoesNotMatch\b/, "AWS_SECRET_ACCESS_KEY is wrong"],
  [/\bInvalidToken\b|\bExpiredToken\b/, "AWS_SESSION_TOKEN is not valid any more"],
  [
    /\bAuthorizationHeaderMalformed\b|\bPermanentRedirect\b|\bIllegalLocationConstraint/,
    "AWS_REGION is not the bucket's region",
  ],
  [/\bAccessDenied\b/, "The user of AWS_ACCESS_KEY_ID may not write to the bucket"],
];

export class ObjectStoreWithErrorHints implements ObjectStore {
  readonly location: string;
  readonly #store: ObjectStore;

  constructor(store: ObjectStore) {
    this.#store = store;
    this.location = store.location;
  }

  put(key: string, content: ObjectContent): Promise<void> {
    return this.#store.put(key, content).catch(explainWrite);
  }

  putNew(key: string, content: Buffer): Promise<boolean> {
    return this.#store.putNew(key, content).catch(explainWrite);
  }

  get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer> {
    return this.#store.get(key, range).catch(explain);
  }

  delete(keys: readonly string[]): Promise<void> {
    return this.#store.delete(keys).catch(explain);
  }

  list(prefix: string): AsyncIterable<StoredObject> {
    return this.#store.list(prefix);
  }
}

/** Nothing can be missing for a write: some servers respond with 404 to an unknown user. */
function explainWrite(error: unknown): never {
  const isMissing = error instanceof ObjectStoreError && error.problem === "missing";
  return explain(isMissing ? new ObjectStoreError("refused", error.message, { cause: error }) : error);
}

function explain(error: unknown): never {
  if (!(error instanceof ObjectStoreError) || error.problem !== "refused") throw error;
  const setting = settings.find(([codes]) => codes.test(error.message))?.[1];
  if (setting === undefined) throw error;
  throw new ObjectStoreError("refused", `${setting}: ${error.message}`, { cause: error });
}
