/** `samsa security certificate`: a new certificate for a node or a client. */
import { existsSync } from "node:fs";
import { relative, resolve } from "node:path";
import { writeCertificate } from "../security/secure-files.ts";

export interface SecurityCertificateOptions {
  readonly directory: string;
  readonly host?: readonly string[];
}

/** Rejects with `StartError`. */
export async function runCertificateCommand(
  name: string,
  { directory, host = [] }: SecurityCertificateOptions,
): Promise<void> {
  const isRenewal = existsSync(resolve(directory, `${name}.pem`));
  const files = await writeCertificate(resolve(directory), name, host);
  console.log(`${files.map((file) => relative("", file)).join(" and ")}: expires in one year`);
  if (isRenewal)
    console.error(
      "The previous certificate stays valid until it expires. If its key has leaked, see docs/reference/secured-clusters.md.",
    );
}
