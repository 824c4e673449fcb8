/** The header with which a server beside the node learns the IP address of a console's user. */
import { type NodeCredential, signForwardedFor } from "@samsa/client/connections";
import type { SignedInUser } from "@samsa/console/server";
import { forwardedForHeader } from "../../http-security/forwarded-for-header.ts";

export function forwardedHeaders(
  voucher: NodeCredential | undefined,
  { name: username, address }: SignedInUser,
): Readonly<Record<string, string>> {
  return voucher === undefined ? {} : { [forwardedForHeader]: signForwardedFor(voucher, { username, address }) };
}
