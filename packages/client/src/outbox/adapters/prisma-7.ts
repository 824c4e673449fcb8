/** Prisma up to version 7. */
import type { Adapter } from "./adapter.ts";

interface PrismaClient {
  $executeRawUnsafe(text: string, ...parameters: string[]): PromiseLike<unknown>;
  /** The argument of `$transaction` lacks it. */
  readonly $connect?: unknown;
}

export const prisma7Adapter: Adapter<PrismaClient> = {
  methods: ["$executeRawUnsafe"],
  placeOf: (client) => (client.$connect === undefined ? "inside" : "outside"),
  run: (client, text, parameters) => client.$executeRawUnsafe(text, ...parameters),
};
