/** The media type of Confluent's registry. Clients also send and accept plain JSON. */
export const registryMediaType = "application/vnd.schemaregistry.v1+json";
