/** With this client tag, a member of a streams group requests a session of ten seconds. Apache Kafka ignores it. */
export const shortSessionTag = { key: "samsa.session", value: "short" } as const;
