/** The releases that `samsa.compatibility` and `SAMSA_COMPATIBILITY` can name. */
export const releases = ["0.4", "0.5", "0.6", "0.7", "0.8", "0.9", "0.10", "0.11", "0.12"] as const;
export type Release = (typeof releases)[number];

export const compatibilityKey = "samsa.compatibility";
/** Replaces `samsa.compatibility` for the findings of `samsa health`. */
export const healthCompatibilityKey = "samsa.health.compatibility";

/** Returns undefined for an unknown release. */
export function parseRelease(text: string): Release | undefined {
  return releases.find((release) => [release, `${release}.0`].includes(text.trim()));
}

/** A program of 0.4 also relies on what changed after 0.5. */
export function isReleaseUpTo(selected: Release | undefined, last: Release): boolean {
  return selected !== undefined && releases.indexOf(selected) <= releases.indexOf(last);
}
