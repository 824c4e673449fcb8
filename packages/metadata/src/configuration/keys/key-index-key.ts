/** The topic setting that gives a topic an index of its keys. */

export const keyIndexKey = "samsa.key.index";

/** `strict` also guarantees that each key is in the partition that murmur2 chooses, so a read needs no other one. */
export const keyIndexModes = ["off", "on", "strict"] as const;
