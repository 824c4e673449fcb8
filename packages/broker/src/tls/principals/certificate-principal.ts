/** The principal of a certificate: its subject, mapped by the listener's `ssl.principal.mapping.rules`. */
import { anonymousPrincipal, type Principal } from "../../authorization/authorizer.ts";
import { certificateSubject } from "./distinguished-name.ts";
import { parsePrincipalMappingRules } from "./principal-mapping.ts";

/** No rule matches the client's subject; the message completes "closed because of …". */
export class UnknownSubjectError extends Error {
  override readonly name = "UnknownSubjectError";
}

/** Throws `ConfigurationError` if the rules are invalid. The returned function throws `UnknownSubjectError`. */
export function createCertificatePrincipalMapper(rules: string): (certificate: Buffer | undefined) => Principal {
  const mapping = parsePrincipalMappingRules(rules);
  return (certificate) => {
    if (certificate === undefined) return anonymousPrincipal;
    const subject = certificateSubject(certificate);
    const name = mapping(subject);
    if (name !== undefined) return { type: "User", name };
    throw new UnknownSubjectError(
      `its certificate's subject ${subject}, which matches no rule of ssl.principal.mapping.rules`,
    );
  };
}
