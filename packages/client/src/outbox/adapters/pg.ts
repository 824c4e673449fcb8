/** node-postgres. */
import type { Adapter } from "./adapter.ts";

interface Client {
  query(text: string, parameters: string[]): Promise<unknown>;
  connect(): unknown;
  /** Only a pool has it. */
  readonly totalCount?: number;
  /** Pools and older clients lack it. It does not know a BEGIN that is still on its way. */
  getTransactionStatus?(): string | null;
}

export const pgAdapter: Adapter<Client> = {
  methods: ["query", "connect"],
  placeOf(client) {
    if (client.totalCount !== undefined) return "outside";
    return client.getTransactionStatus?.() === "T" ? "inside" : "unknown";
  },
  run: (client, text, parameters) => client.query(text, parameters),
};
