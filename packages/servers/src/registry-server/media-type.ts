/** The media type of Confluent's registry. Clients also send and accept plain JSON. */
export const registryJson = "application/vnd.schemaregistry.v1+json";
