/**
 * Reads the certificate from a file with `ssl.keystore.*` settings, for a server without a node. The file may be a
 * server.properties.
 */

import { StartError } from "@samsa/commands/calling";
import { readProperties } from "@samsa/commands/properties";
import { messageOf, type World } from "@samsa/env";
import { type CertificatePems, ServerCertificate, toCertificatePems } from "./server-certificate.ts";

/** How often the keystore is checked for changes. */
const fileCheckMs = 5000;

/** Throws `StartError`, which names the invalid setting. */
export async function loadCertificateFromProperties(
  path: string,
  { clock, files, logger }: Pick<World, "clock" | "files" | "logger">,
): Promise<ServerCertificate> {
  const { readClientTls } = await import("@samsa/metadata/tls");
  const properties = readProperties(path);
  const read = async (): Promise<CertificatePems> => {
    const tls = await readClientTls(files, (name) => properties.get(name));
    if (tls.key === undefined || tls.cert === undefined)
      throw new StartError(`${path} contains no certificate: ssl.keystore.location is not set.`);
    return toCertificatePems(tls);
  };
  const store = properties.get("ssl.keystore.location")?.trim() ?? "";
  const stateOfStore = async () => {
    const status = await files.status(store).catch(() => undefined);
    return `${status?.modifiedMs} ${status?.size}`;
  };
  let seen = await stateOfStore();
  const certificate = new ServerCertificate(
    await read().catch((error: unknown) => {
      throw new StartError(messageOf(error));
    }),
  );
  const look = async () => {
    const state = await stateOfStore();
    if (state !== seen) {
      seen = state;
      await read()
        .then((texts) => certificate.renew(texts))
        .then(() => logger.info("The renewed certificate is in use"))
        .catch((error: unknown) =>
          logger.error(`The renewed certificate is invalid, the previous one remains in use: ${messageOf(error)}`),
        );
    }
    clock.setTimer(fileCheckMs, () => void look(), { background: true });
  };
  if (store !== "") clock.setTimer(fileCheckMs, () => void look(), { background: true });
  return certificate;
}
