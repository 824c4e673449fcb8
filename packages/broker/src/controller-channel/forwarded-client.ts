/**
 * The client whose request is in an envelope: its principal in the format of Kafka's default builder (KIP-590), and its
 * address as 4 or 16 bytes.
 *
 * A simulated host name is not an address and is sent as 0.0.0.0.
 */
import type { ForwardedClient } from "@samsa/metadata";
import { hostAddressToBytes } from "@samsa/metadata/acls";
import { decodeMessage, encodeMessage, ProtocolError } from "@samsa/protocol";
import { defaultPrincipalData } from "@samsa/protocol/messages/default-principal-data";

const principalVersion = 0;
/** The bytes begin with the version. */
const versionBytes = 2;

export function encodePrincipal({ type, name, isTokenAuthenticated }: ForwardedClient["principal"]): Buffer {
  const version = Buffer.alloc(versionBytes);
  version.writeInt16BE(principalVersion);
  const message = { type, name, tokenAuthenticated: isTokenAuthenticated };
  return Buffer.concat([version, encodeMessage(defaultPrincipalData, principalVersion, message)]);
}

/** Throws ProtocolError. */
export function decodePrincipal(bytes: Buffer | null): ForwardedClient["principal"] {
  if (bytes === null || bytes.length < versionBytes) throw new ProtocolError("requestPrincipal", "there is none");
  const version = bytes.readInt16BE(0);
  const { type, name, tokenAuthenticated } = decodeMessage(defaultPrincipalData, version, bytes.subarray(versionBytes));
  return { type, name, ...(tokenAuthenticated && { isTokenAuthenticated: true }) };
}

export function encodeClientAddress(address: string): Buffer {
  return hostAddressToBytes(address) ?? Buffer.alloc(4);
}
