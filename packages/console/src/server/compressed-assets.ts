/** Serves the pages' scripts and styles, which are stored with Brotli to keep the installed package small. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import type { FastifyInstance } from "fastify";

export async function serveCompressedAssets(server: FastifyInstance, pagesDirectory: string): Promise<void> {
  const directory = join(pagesDirectory, "assets");
  // The pages of a clone may not be built yet.
  const files = await readdir(directory).catch(() => []);
  for (const file of files.filter((each) => each.endsWith(".br"))) {
    const name = file.slice(0, -".br".length);
    server.get(`/assets/${name}`, async (_, reply) => {
      // Browsers accept Brotli only over HTTPS or from their own machine, and a page needs each file once.
      const content = brotliDecompressSync(await readFile(join(directory, file)));
      // The name contains a hash of the content.
      reply.header("cache-control", "private, max-age=31536000, immutable");
      return reply.type(`text/${name.endsWith(".css") ? "css" : "javascript"}; charset=utf-8`).send(content);
    });
  }
}
