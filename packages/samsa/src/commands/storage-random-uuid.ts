/** `samsa storage random-uuid`: prints a new cluster id. */

import { randomBytes } from "node:crypto";
import { randomUuid } from "@samsa/protocol";

export function runStorageRandomUuid(): void {
  console.log(randomUuid(randomBytes(16)));
}
