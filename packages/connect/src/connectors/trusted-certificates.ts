/** The setting for the CA of a server, such as that of a hosted database. */
export const trustedCertificatesSetting = {
  type: "password",
  optional: true,
  importance: "medium",
  group: "Connection",
  doc: "The certificates of the trusted CAs, as PEM. By default, the public CAs are trusted.",
  check: (value: string) =>
    value.includes("-----BEGIN CERTIFICATE-----")
      ? undefined
      : "The value is not PEM. Use the content of the certificate file, not its name.",
} as const;
