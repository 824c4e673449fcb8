/** Credentials from a profile. No test requests others, which come from addresses outside this machine. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ObjectStoreError } from "@samsa/env";
import { findAwsCredentials } from "./aws-credentials.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-aws-"));
after(() => rmSync(folder, { recursive: true }));
const file = join(folder, "credentials");
for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) delete process.env[name];
Object.assign(process.env, {
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_SHARED_CREDENTIALS_FILE: file,
  AWS_CONFIG_FILE: join(folder, "config"),
});

test("S3 credentials are read from an AWS profile, and the error for missing credentials names the variables to set", async () => {
  writeFileSync(file, "[shop]\naws_access_key_id = key\naws_secret_access_key = secret\naws_session_token = token\n");
  process.env.AWS_PROFILE = "nothing";
  await assert.rejects(findAwsCredentials(), (error: unknown) => {
    assert(error instanceof ObjectStoreError);
    assert.equal(error.problem, "refused");
    assert.match(error.message, /^no AWS credentials were found \(.+\): set AWS_ACCESS_KEY_ID/);
    return true;
  });
  process.env.AWS_PROFILE = "shop";
  const { accessKeyId, secretAccessKey, sessionToken } = await findAwsCredentials();
  assert.deepEqual([accessKeyId, secretAccessKey, sessionToken], ["key", "secret", "token"]);
});
