/** Validates topic names, and finds names that collide in metrics because '.' and '_' are the same there. */

const nameLengthMax = 249;

/** Returns Kafka's message if the name is invalid, or undefined if it is valid. */
export function invalidTopicNameReason(name: string): string | undefined {
  const reason = invalidReason(name);
  return reason === undefined ? undefined : `Topic name is invalid: ${reason}`;
}

function invalidReason(name: string): string | undefined {
  if (name === "") return "the empty string is not allowed";
  if (name === "." || name === "..") return `'${name}' is not allowed`;
  if (name.length > nameLengthMax) {
    return `the length of '${name}' is longer than the max allowed length ${nameLengthMax}`;
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`;
  }
  return undefined;
}

/** Whether the name can collide with any other. */
export function hasTopicCollisionCharacters(name: string): boolean {
  return name.includes(".") || name.includes("_");
}

/** Names with the same key collide. */
export function topicNameCollisionKey(name: string): string {
  return name.replaceAll(".", "_");
}

/** The topic of the metadata log itself, which cannot be created by a request. */
export const clusterMetadataTopic = "__cluster_metadata";
