/** Names of any characters as segments of the page's path. */
import { currentPathSegments } from "../root.ts";

/**
 * Browsers resolve "." and ".." as path segments, and "add" is a view of its own, so these names get a colon in front. No
 * encoded name has a colon.
 */
export const nameToPathSegment = (name: string): string =>
  `${name === "." || name === ".." || name === "add" ? ":" : ""}${encodeURIComponent(name)}`;

/** The name in the second segment of the page's path. The router's own decoding fails for some characters. */
export const resourceNameFromUrl = (): string => decodeURIComponent((currentPathSegments()[1] ?? "").replace(/^:/, ""));
