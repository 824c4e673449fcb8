/**
 * Credentials as AWS's own tools find them: profiles, single sign-on, web identity, containers, instance roles. The
 * library renews what expires. It is large, so this file is only loaded if no keys are configured.
 */
import { defaultProvider } from "@aws-sdk/credential-provider-node";
import { messageOf, ObjectStoreError } from "@samsa/env";
import type { S3Credentials } from "./s3-requests.ts";

const provider = defaultProvider();

/** Rejects with `ObjectStoreError`. */
export async function findAwsCredentials(): Promise<S3Credentials> {
  try {
    return await provider();
  } catch (error) {
    const reason = messageOf(error);
    // The library's name for errors that a retry does not heal.
    const isMissing = Error.isError(error) && error.name === "CredentialsProviderError";
    if (!isMissing) throw new ObjectStoreError("unavailable", `AWS credentials: ${reason}`, { cause: error });
    const advice = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE";
    throw new ObjectStoreError("refused", `no AWS credentials were found (${reason}): ${advice}`, { cause: error });
  }
}
