/**
 * Whether a certificate may replace another one while the node runs. Clients that verify the node's subject or one of
 * its host names must still accept it.
 */
import { X509Certificate } from "node:crypto";
import { certificateSubject } from "./principals/distinguished-name.ts";

export interface AllowedCertificateChanges {
  /** `ssl.allow.dn.changes` */
  readonly subject: boolean;
  /** `ssl.allow.san.changes` */
  readonly names: boolean;
}

/** Returns the reason if the certificate may not be replaced. Both are PEM, the node's own certificate first. */
export function certificateChangeError(
  before: string,
  after: string,
  allowed: AllowedCertificateChanges,
): string | undefined {
  const [old, young] = [new X509Certificate(before), new X509Certificate(after)];
  const [oldSubject, subject] = [certificateSubject(old.raw), certificateSubject(young.raw)];
  if (!allowed.subject && oldSubject !== subject)
    return `the new certificate is for ${subject} instead of ${oldSubject}; ssl.allow.dn.changes=true allows that, after a restart`;
  const names = namesOf(young);
  const missing = namesOf(old).filter((name) => !names.includes(name));
  if (!allowed.names && missing.length > 0)
    return `the new certificate is no longer valid for ${missing.join(", ")}; ssl.allow.san.changes=true allows that, after a restart`;
  return undefined;
}

function namesOf({ subjectAltName = "" }: X509Certificate): string[] {
  return subjectAltName.split(", ").filter((name) => name !== "");
}
