/**
 * `GET /record/<topic>/<partition>/<offset>/<part>`: the complete bytes of a part of a record: `key`, `value` or
 * `header/<number>`, counted from 0. Browsers always save them as a file, and never display them.
 */
import type { FastifyInstance } from "fastify";
import type { ConsoleContext } from "../context.ts";
import { httpStatusForError, toErrorDto } from "../failure.ts";
import type { ConsoleContextResolver } from "../sign-in/access.ts";
import { findRecord } from "./find-record.ts";

interface Address {
  readonly topic: string;
  readonly partition: string;
  readonly offset: string;
  readonly part: string;
  readonly header?: string;
}

export function registerRecordDownloadRoutes(server: FastifyInstance, contextOf: ConsoleContextResolver): void {
  for (const path of ["/record/:topic/:partition/:offset/:part", "/record/:topic/:partition/:offset/:part/:header"])
    server.get<{ Params: Address }>(path, async (request, reply) => {
      const { params } = request;
      try {
        const bytes = await bytesAt(contextOf(request), params);
        if (bytes === undefined) return reply.code(404).type("text/plain").send("Page not found.");
        const { topic, partition, offset, part, header } = params;
        const name = [topic, partition, offset, part, header].filter((each) => each !== undefined).join("-");
        return reply
          .header("content-disposition", `attachment; filename="${name.replaceAll(/[^\w.-]/g, "_")}"`)
          .type("application/octet-stream")
          .send(bytes);
      } catch (error) {
        return reply.code(httpStatusForError(error)).type("text/plain").send(toErrorDto(error).message);
      }
    });
}

async function bytesAt(context: ConsoleContext, address: Address): Promise<Buffer | undefined> {
  const { topic, part, header } = address;
  const [partition, offset] = [address.partition, address.offset].map(wholeNumber);
  if (partition === undefined || offset === undefined) return undefined;
  const record = await findRecord(context, { topic, partition, offset });
  if (header === undefined && (part === "key" || part === "value")) return record?.[part] ?? undefined;
  const index = part === "header" && header !== undefined ? wholeNumber(header) : undefined;
  return index === undefined ? undefined : (record?.headers?.headers[index]?.value ?? undefined);
}

function wholeNumber(text: string): number | undefined {
  return /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}
