/**
 * The key stores that Java's keytool writes: JKS, JCEKS, and PKCS12 in its newer and older form. The format is detected
 * from the content, since keytool also writes PKCS12 to files named .jks.
 *
 * The library is loaded with the first such store, to keep the startup fast.
 */
import { type KeyStoreContent, KeyStoreError } from "./store-content.ts";

const jksBegins = 0xfeedfeed;
const jceksBegins = 0xcececece;
/** The DER tag of a SEQUENCE. */
const pkcs12Begins = 0x30;

/** Throws `KeyStoreError`. */
export async function readJavaKeyStore(
  bytes: Buffer,
  { password, keyPassword }: { readonly password: string; readonly keyPassword: string | undefined },
): Promise<KeyStoreContent> {
  const begins = bytes.length >= 4 ? bytes.readUInt32BE(0) : 0;
  if (begins !== jksBegins && begins !== jceksBegins && bytes[0] !== pkcs12Begins) {
    throw new KeyStoreError(
      bytes.includes("-----BEGIN ")
        ? "it contains PEM, so its type must be PEM"
        : "it is not a PKCS12, JKS or JCEKS store",
    );
  }
  const { readJceks, readJks, readPkcs12 } = await import("./java-store-library.ts");
  try {
    if (begins === jceksBegins) return readJceks(bytes, password, keyPassword);
    return begins === jksBegins ? readJks(bytes, password, keyPassword) : readPkcs12(bytes, password);
  } catch (error) {
    if (error instanceof KeyStoreError) throw error;
    throw new KeyStoreError(reasonOf(error));
  }
}

function reasonOf(error: unknown): string {
  const message = Error.isError(error) ? error.message : "";
  if (/MAC could not be verified|Password verification failed/.test(message)) return "its password is wrong";
  if (message.includes("Cannot recover key")) return "ssl.key.password is wrong for its private key";
  return "it is corrupt or has an unsupported format";
}
