/** Converts the name of a request to the form in Kafka's documentation: `OFFSET_COMMIT` becomes `OffsetCommit`. */
export function apiDisplayName(constant: string): string {
  return constant.toLowerCase().replaceAll(/(?:^|_)(.)/g, (_, first: string) => first.toUpperCase());
}
