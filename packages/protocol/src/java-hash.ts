/** Java's String.hashCode. Kafka uses it to choose coordinators, and it determines the order of a group's members. */
export function javaStringHashCode(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index++) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0;
  return hash;
}
