/** The folder with README.md and docs/. `npm run release` also follows the manual of the last release. */
import { join } from "node:path";

export const manualRoot: string = process.env.SAMSA_MANUAL ?? join(import.meta.dirname, "../../../..");
